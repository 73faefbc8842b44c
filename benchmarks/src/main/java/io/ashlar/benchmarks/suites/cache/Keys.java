package io.ashlar.benchmarks.suites.cache;

/**
 * The keys of the suite: numbers without an order, so that consecutive requests use distant places
 * in memory.
 *
 * <p>The keys 0, 1, 2, ... would not do that. Their hashes are their values, so each one uses the
 * bucket after that of the previous key, without collisions, and the next entry in memory. A table
 * that is read in the order of its memory seems several times faster than it is. Here, key number
 * {@code n} is the {@code n}-th output of SplitMix64 (Steele, Lea and Flood, "Fast Splittable
 * Pseudorandom Number Generators", OOPSLA 2014). Each of its steps is reversible, so different
 * numbers have different keys, and an unused number has a key that no cache has seen.
 */
final class Keys {
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private Keys() {}

  /** Returns the key of the given number. No other number has the same key. */
  static long of(long number) {
    long z = (number + 1) * GOLDEN_RATIO;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /** Returns the keys 0 to {@code count - 1}, each in a new box. */
  static Long[] boxes(int count) {
    Long[] boxes = new Long[count];
    for (int i = 0; i < count; i++) {
      boxes[i] = of(i);
    }
    return boxes;
  }
}
