package io.ashlar.spring.config;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Turns the keys of rate limits and shared caches into strings. */
public final class Keys {
  /** The types of Spring Data that print everything they hold, and hold no application's object. */
  private static final String SPRING_DATA_VALUES =
      "org\\.springframework\\.data\\.domain\\.(PageRequest|Sort|Sort\\$Order|Sort\\$TypedSort"
          + "|OffsetScrollPosition|(Float|Double|Number)Vector|Score|Similarity)";

  /**
   * Whether the strings of a class identify its values. An application's {@code toString} may show
   * only a name, which different users share.
   */
  private static final ClassValue<Boolean> HAS_UNIQUE_STRINGS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return (type.getName().matches("(java|sun)\\..*")
                  || type.getName().matches(SPRING_DATA_VALUES))
              && ClassUtils.getMethod(type, "toString").getDeclaringClass() != Object.class;
        }
      };

  private static final List<Class<?>> COLLECTION_TYPES =
      List.of(List.class, Set.class, Map.class, Map.Entry.class, Collection.class);

  private Keys() {}

  /**
   * {@return a string that is the same for equal keys} Strings stay as they are. Other keys begin
   * with a tilde and their type, so that 1 differs from "1".
   *
   * @param key the key, or null
   * @throws IllegalArgumentException if the key or one of its parts is not a record, an enum, a
   *     collection or a value of the JDK
   */
  public static String text(@Nullable Object key) {
    String text = describe(key);
    return hasUnpairedSurrogate(text)
        ? text.chars().mapToObj(Integer::toHexString).collect(Collectors.joining(".", "~16:", ""))
        : text;
  }

  /**
   * Returns whether the text has an unpaired surrogate. UTF-8 cannot represent one, so Redis would
   * receive a question mark instead, and different keys could collide.
   */
  private static boolean hasUnpairedSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return !StandardCharsets.UTF_8.newEncoder().canEncode(text);
      }
    }
    return false;
  }

  private static String describe(@Nullable Object key) {
    if (key == null) {
      return "~null";
    } else if (key instanceof String text) {
      return text.startsWith("~") ? "~" + text : text;
    }
    Collection<?> parts = partsOf(key);
    if (parts != null) {
      Stream<String> texts = parts.stream().map(Keys::escaped);
      return (key instanceof Set || key instanceof Map ? texts.sorted() : texts)
          .collect(Collectors.joining("", "~" + typeOf(key).getName() + "[", "]"));
    }
    if (key instanceof Enum<?> constant) {
      return "~" + constant.getDeclaringClass().getName() + ":" + constant.name();
    } else if (key instanceof ByteBuffer buffer) { // Its string omits the content.
      byte[] content = new byte[buffer.remaining()];
      buffer.get(buffer.position(), content);
      return "~java.nio.ByteBuffer:" + HexFormat.of().formatHex(content);
    } else if (!HAS_UNIQUE_STRINGS.get(key.getClass())) {
      throw new IllegalArgumentException(
          "the key "
              + key.getClass().getName()
              + " cannot be converted to a unique string: use a record, or an expression such as #user.id");
    }
    return "~"
        + key.getClass().getName()
        + ":"
        + (key instanceof Date date ? instantOf(date) : key);
  }

  /**
   * Converts a date to an instant. {@code Date.toString} is unsuitable as a key, because it depends
   * on the time zone, and most date classes omit the milliseconds.
   */
  @SuppressWarnings("JavaUtilDate") // java.sql.Date and Time do not support toInstant()
  private static Instant instantOf(Date date) {
    return date instanceof Timestamp ? date.toInstant() : Instant.ofEpochMilli(date.getTime());
  }

  /**
   * Returns the type that identifies a key. For a collection this is its interface, because
   * collections can be equal even if their classes differ.
   */
  private static Class<?> typeOf(Object key) {
    for (Class<?> type : COLLECTION_TYPES) {
      if (type.isInstance(key)) {
        return type;
      }
    }
    return key.getClass();
  }

  /** Returns the components of a composite key, or null for any other key. */
  private static @Nullable Collection<?> partsOf(Object key) {
    return switch (key) {
      // SimpleKey has no getter, and its toString() confuses ("a, b", "c") with ("a", "b, c").
      // Reading the private field is safe, because it is part of the serialized form.
      case SimpleKey _ -> partsOf(field(key, "params"));
      case Record _ -> {
        DirectFieldAccessor fields = new DirectFieldAccessor(key);
        yield Stream.of(key.getClass().getRecordComponents())
            .map(part -> fields.getPropertyValue(part.getName()))
            .toList();
      }
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> Arrays.asList(entry.getKey(), entry.getValue()))
              .toList();
      case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
      case Optional<?> optional -> optional.stream().toList();
      case Collection<?> elements -> elements;
      default ->
          key.getClass().isArray()
              ? Arrays.asList(ObjectUtils.toObjectArray(key))
              : partsOfPaging(key);
    };
  }

  /**
   * Returns the components of Spring Data's paging types whose strings do not identify them, or
   * null for any other key. They are matched by name, because the application may lack Spring Data.
   */
  private static @Nullable Collection<?> partsOfPaging(Object key) {
    return switch (key.getClass().getName()) {
      case "org.springframework.data.domain.Unpaged" -> List.of(field(key, "sort"));
      case "org.springframework.data.domain.Limit$Limited" -> List.of(field(key, "max"));
      case "org.springframework.data.domain.Limit$Unlimited" -> List.of();
      case "org.springframework.data.domain.KeysetScrollPosition" ->
          List.of(field(key, "direction"), field(key, "keys"));
      case "org.springframework.data.domain.Range" ->
          List.of(field(key, "lowerBound"), field(key, "upperBound"));
      case "org.springframework.data.domain.Range$Bound" ->
          List.of(field(key, "value"), field(key, "inclusive"));
      default -> null;
    };
  }

  private static Object field(Object key, String name) {
    return Objects.requireNonNull(new DirectFieldAccessor(key).getPropertyValue(name));
  }

  private static String escaped(@Nullable Object part) {
    return text(part).replace("\\", "\\\\").replace(",", "\\,") + ",";
  }
}
