package io.ashlar.messaging.event;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored states of one kind. A snapshot is a cache: without it, more events are replayed. */
record Snapshots<S>(EventStore<?> store, String kind, Class<S> type, int interval) {
  private static final Logger LOG = LoggerFactory.getLogger(EventStore.class);

  private static final String LOAD =
      "SELECT version, state FROM ashlar_event_snapshot WHERE store = ? AND stream = ? AND kind = ?";
  private static final String SAVE =
      """
      INSERT INTO ashlar_event_snapshot VALUES (?, ?, ?, ?, ?)
      ON CONFLICT (store, stream, kind) DO UPDATE SET version = excluded.version, state = excluded.state
      """;

  Optional<Versioned<S>> load(Connection connection, String stream) {
    Sql.Row<Versioned<S>> snapshot =
        row -> new Versioned<>(read(row.getBytes("state")), row.getLong("version"));
    try {
      return Database.on(
          connection,
          "read the snapshot of " + stream,
          reader -> Sql.first(reader, LOAD, snapshot, store.name(), stream, kind));
    } catch (InvalidMessageException e) {
      LOG.atWarn()
          .addKeyValue("snapshot", kind)
          .addKeyValue("stream", stream)
          .addKeyValue("cause", e.getMessage())
          .log("the snapshot {} of stream {} is ignored: {}", kind, stream, e.getMessage());
      return Optional.empty();
    }
  }

  /** Rejects the snapshot of a class that has changed since, which would get default values. */
  private S read(byte[] bytes) {
    S state = store.serializer().deserialize(bytes, type);
    if (!Arrays.equals(store.serializer().serialize(state), bytes)) {
      throw new InvalidMessageException("it does not have the fields of " + type.getName(), null);
    }
    return state;
  }

  /** Saves a state if its version has passed a multiple of the interval. */
  void saveIfDue(Connection connection, String stream, long versionBefore, Versioned<S> after) {
    if (after.version() / interval == versionBefore / interval) {
      return;
    }
    try {
      S copy = store.serializer().deserialize(store.serializer().serialize(after.state()), type);
      byte[] state =
          store.serializer().serialize(copy); // with sets in the order that read will see
      // A field that the serializer drops would silently corrupt every later decision.
      if (!copy.equals(after.state()) || !hasSameOrder(after.state(), copy)) {
        throw new InvalidMessageException(
            type.getName() + " does not equal its deserialized copy, or has another order", null);
      }
      Database.on(
          connection,
          "save a snapshot of " + stream,
          writer -> Sql.update(writer, SAVE, store.name(), stream, kind, after.version(), state));
    } catch (InvalidMessageException e) {
      LOG.atWarn()
          .addKeyValue("snapshot", kind)
          .addKeyValue("stream", stream)
          .addKeyValue("cause", e.getMessage())
          .log("no snapshot {} of stream {} is saved: {}", kind, stream, e.getMessage());
    }
  }

  /** Compares what {@code equals} ignores in two equal values: the order of sets and maps. */
  private static boolean hasSameOrder(@Nullable Object state, @Nullable Object copy) {
    if (state == null || copy == null || state instanceof Enum<?>) {
      return true;
    }
    if (state instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
      return hasSameOrder(map.keySet(), other.keySet())
          && map.keySet().stream().allMatch(key -> hasSameOrder(map.get(key), other.get(key)));
    }
    if (state instanceof Set<?> set && copy instanceof Set<?> other) {
      Map<Object, Object> copies = new HashMap<>();
      other.forEach(element -> copies.put(element, element));
      return orderOf(set)
              .map(order -> orderOf(other).filter(order::equals).isPresent())
              .orElse(true)
          && set.stream().allMatch(element -> hasSameOrder(element, copies.get(element)));
    }
    List<?> parts = partsOf(state);
    List<?> others = partsOf(copy);
    return parts.size() == others.size()
        && IntStream.range(0, parts.size())
            .allMatch(i -> hasSameOrder(parts.get(i), others.get(i)));
  }

  /**
   * Returns the comparator or the sequence of an ordered set. A spliterator sees through wrappers.
   */
  private static Optional<Object> orderOf(Set<?> set) {
    Spliterator<?> elements = set.spliterator();
    if (elements.hasCharacteristics(Spliterator.SORTED)) {
      return Optional.of(
          Objects.requireNonNullElse(elements.getComparator(), Comparator.naturalOrder()));
    }
    return set.size() > 1 && elements.hasCharacteristics(Spliterator.ORDERED)
        ? Optional.of(new ArrayList<>(set))
        : Optional.empty();
  }

  private static List<?> partsOf(Object value) {
    List<@Nullable Object> parts =
        new ArrayList<>(value instanceof Collection<?> elements ? elements : List.of());
    if (value instanceof Optional<?> optional) {
      optional.ifPresent(parts::add);
    }
    for (Class<?> type = value.getClass();
        !type.getName().startsWith("java.");
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        try {
          if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
              && field.trySetAccessible()) {
            parts.add(field.get(value));
          }
        } catch (IllegalAccessException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    return parts;
  }
}
