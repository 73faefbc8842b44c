package io.ashlar.messaging.engine;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessageType;
import io.ashlar.messaging.Tombstone;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses the class into which a payload is deserialized. Only registered classes are candidates,
 * so a sender can never make the receiver load a class. Immutable.
 *
 * @param <H> what is registered for a class, such as its handler
 */
public record TypeRegistry<H>(Map<String, Registration<H>> byName) {
  /** The name of the registration that receives all types without one of their own. */
  private static final String FALLBACK = "*";

  private static final String TOMBSTONE = nameOf(Tombstone.class);

  /** Spring Kafka's JSON serializer writes a class name or a configured token here. */
  private static final String SPRING_TYPE_HEADER = "__TypeId__";

  /** A payload class and what is registered for it. */
  public record Registration<H>(Class<?> type, H handler) {}

  public static <H> TypeRegistry<H> empty() {
    return new TypeRegistry<>(Map.of());
  }

  /** Returns the class of a payload. An enum constant with a body counts as its enum. */
  public static Class<?> classOf(Object payload) {
    return payload instanceof Enum<?> constant ? constant.getDeclaringClass() : payload.getClass();
  }

  /** Returns whether a class says nothing about the content, as with a string, bytes or a map. */
  public static boolean isUntyped(Class<?> type) {
    return type == byte[].class || type.getName().startsWith("java.");
  }

  public static String nameOf(Class<?> type) {
    MessageType annotation = type.getAnnotation(MessageType.class);
    return annotation != null
        ? annotation.value()
        : isUntyped(type) ? type.getSimpleName() : type.getName();
  }

  /** Registers a class, each variant of a sealed type, or the fallback. */
  public TypeRegistry<H> with(Class<?> type, H handler) {
    boolean isAbstract =
        Modifier.isAbstract(type.getModifiers()) && !type.isEnum() && !type.isArray();
    if (!type.isSealed() || type.isEnum()) {
      boolean isFallback =
          isAbstract || Set.of(byte[].class, String.class, Object.class).contains(type);
      return with(isFallback ? FALLBACK : nameOf(type), type, handler);
    }
    TypeRegistry<H> extended = isAbstract ? this : with(nameOf(type), type, handler);
    for (Class<?> variant : type.getPermittedSubclasses()) {
      extended = extended.with(variant, handler);
    }
    return extended;
  }

  public TypeRegistry<H> with(String name, Class<?> type, H handler) {
    Map<String, Registration<H>> extended = new TreeMap<>(byName);
    Registration<H> added = new Registration<>(type, handler);
    Registration<H> earlier = extended.put(name, added);
    if (earlier != null && !earlier.equals(added)) {
      throw new IllegalArgumentException(
          "the message type %s is registered twice, for %s and %s: remove one handler, or set another name with @MessageType"
              .formatted(name, earlier.type().getName(), type.getName()));
    }
    return new TypeRegistry<>(extended);
  }

  /** Returns the registration for a message, or throws {@link InvalidMessageException}. */
  public Registration<H> find(Envelope envelope) {
    String name = envelope.isTombstone() ? TOMBSTONE : nameIn(envelope.headers());
    Registration<H> found = byName.get(name);
    if (found == null && !envelope.isTombstone()) {
      found = byName.get(FALLBACK);
    }
    if (found == null) {
      throw new InvalidMessageException(
          "no handler is registered for the message type \"%s\", only for %s"
              .formatted(name, byName.keySet()),
          null);
    }
    return found;
  }

  /**
   * Returns the type name of a message. If a foreign producer sends a class name or no type at all,
   * and exactly one registration matches, this method returns that registration's name.
   */
  private String nameIn(Map<String, String> headers) {
    String given =
        headers.getOrDefault(Envelope.TYPE, headers.getOrDefault(SPRING_TYPE_HEADER, ""));
    if (byName.containsKey(given)) {
      return given;
    }
    // A ce_type header is never matched against class names, because a class may keep its name
    // while its message type changes between versions.
    boolean mayNameAClass = !headers.containsKey(Envelope.TYPE);
    List<String> matching = new ArrayList<>();
    byName.forEach((name, registration) -> {
      Class<?> type = registration.type();
      if (given.isEmpty()
          || (mayNameAClass
              && !isUntyped(type)
              && List.of(type.getName(), type.getSimpleName()).contains(given))) {
        matching.add(name);
      }
    });
    matching.removeAll(Set.of(TOMBSTONE, FALLBACK));
    return matching.size() == 1 ? matching.get(0) : given;
  }
}
