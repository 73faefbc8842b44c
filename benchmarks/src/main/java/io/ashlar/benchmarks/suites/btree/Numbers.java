package io.ashlar.benchmarks.suites.btree;

import java.util.Arrays;

/** The keys: a million distinct random numbers, the same in every run. */
final class Numbers {
  static final int ENTRIES = 1_000_000;

  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private Numbers() {}

  /** Returns an output of SplitMix64. No two of them are equal. */
  static long of(long number) {
    long z = number * GOLDEN;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  static Long[] random() {
    Long[] keys = new Long[ENTRIES];
    Arrays.setAll(keys, i -> of(i + 1L));
    return keys;
  }

  static Long[] ascending() {
    long[] sorted = new long[ENTRIES];
    Arrays.setAll(sorted, i -> of(i + 1L));
    Arrays.sort(sorted);
    Long[] keys = new Long[ENTRIES];
    Arrays.setAll(keys, i -> sorted[i]);
    return keys;
  }
}
