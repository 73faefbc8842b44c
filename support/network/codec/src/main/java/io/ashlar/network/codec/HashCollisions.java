package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the keys of one set or map that share a hash code. A sender can easily compute colliding
 * records, and inserting them takes quadratic time. {@code HashMap} avoids that only for a class
 * {@code C} that implements {@code Comparable<C>}, which even {@code LocalDateTime} does not.
 */
final class HashCollisions {
  private static final int MAX_COLLISIONS = 256;

  private int keys;
  private @Nullable Map<Integer, Integer> counts;

  /**
   * Fails if a reader would reject the keys of these items, so that a store never accepts an
   * unreadable value.
   */
  static <T extends @Nullable Object> void requireReadable(
      List<T> items, Function<T, @Nullable Object> keyOf) {
    if (items.size() > MAX_COLLISIONS) {
      HashCollisions collisions = new HashCollisions();
      items.forEach(item -> collisions.check(keyOf.apply(item)));
    }
  }

  /** Counts a key. Small containers are harmless, and cost nothing here. */
  void check(@Nullable Object key) {
    if (++keys > MAX_COLLISIONS && !isComparable(key) && count(key) > MAX_COLLISIONS) {
      throw new CodecException(
          "too many keys have the same hash code; improve their hashCode, or declare a List");
    }
  }

  /** Reports two equal keys. It prints only constants, because other values can be huge. */
  static CodecException duplicate(String what, @Nullable Object key) {
    return new CodecException(
        "two %s become %s in the reader's version, which may lack a constant or a field"
            .formatted(what, key instanceof Enum<?> ? key : "equal"));
  }

  private static boolean isComparable(@Nullable Object key) {
    return key instanceof String
        || key instanceof Long
        || key instanceof Integer
        || key instanceof UUID;
  }

  private int count(@Nullable Object key) {
    if (counts == null) {
      counts = new HashMap<>();
    }
    return counts.merge(Objects.hashCode(key), 1, Integer::sum);
  }
}
