package io.ashlar.storage.btree.map.counted;

import io.ashlar.storage.btree.map.KeyPrefixComparator;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The natural ordering of a type, with prefixes. */
public final class NaturalPrefixes implements KeyPrefixComparator<Object> {
  /** The number of UTF-16 code units that fit into a 64-bit prefix. */
  private static final int CHARS = 4;

  private static final Map<Class<?>, NaturalPrefixes> KNOWN =
      Map.of(
          Integer.class, new NaturalPrefixes(key -> (Integer) key, /* exact= */ true),
          Long.class, new NaturalPrefixes(key -> (Long) key, /* exact= */ true),
          Double.class, new NaturalPrefixes(key -> ofDouble((Double) key), /* exact= */ true),
          String.class, new NaturalPrefixes(key -> ofString((String) key), /* exact= */ false),
          UUID.class,
              new NaturalPrefixes(
                  key -> ((UUID) key).getMostSignificantBits(), /* exact= */ false));

  private final ToLongFunction<Object> prefixes;
  private final boolean exact;

  private NaturalPrefixes(ToLongFunction<Object> prefixes, boolean exact) {
    this.prefixes = prefixes;
    this.exact = exact;
  }

  /** Returns the order for keys of a type, or null if no prefixes are defined for it. */
  public static @Nullable NaturalPrefixes of(Class<?> type) {
    return KNOWN.get(type);
  }

  /** Returns a prefix with the order of {@link Double#compareTo}: -0.0 before 0.0, and NaN last. */
  private static long ofDouble(double key) {
    long bits = Double.doubleToLongBits(key);
    // Inverts all bits but the sign of a negative number, so that greater magnitudes sort first.
    return bits ^ (bits >> 63 & Long.MAX_VALUE);
  }

  /** Returns the first four UTF-16 code units, padded with zeros. */
  private static long ofString(String key) {
    long prefix = 0;
    int length = Math.min(key.length(), CHARS);
    for (int i = 0; i < length; i++) {
      prefix |= (long) key.charAt(i) << (48 - 16 * i);
    }
    return prefix ^ Long.MIN_VALUE; // Prefixes are compared as signed numbers.
  }

  @Override
  public long prefix(Object key) {
    return prefixes.applyAsLong(key);
  }

  @Override
  public boolean isExact() {
    return exact;
  }

  @Override
  @SuppressWarnings("unchecked") // all types in the table above are comparable
  public int compare(Object left, Object right) {
    return ((Comparable<Object>) left).compareTo(right);
  }
}
