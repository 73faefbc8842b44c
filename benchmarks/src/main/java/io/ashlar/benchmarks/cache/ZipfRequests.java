package io.ashlar.benchmarks.cache;

import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The keys that one thread requests, from a Zipf distribution with the exponent 0.9. They are
 * sampled and boxed beforehand, because sampling or boxing would take longer than a cache hit. Not
 * thread-safe.
 */
final class ZipfRequests {
  private static final int LENGTH = 1 << 20;

  private final Long[] requests = new Long[LENGTH];
  private int position;

  ZipfRequests(int keys, int thread) {
    Long[] boxes = boxes(keys);
    SeededRandom random = SeededRandom.of(1).fork(thread);
    KeyDistribution zipf = KeyDistribution.scrambledZipf(keys, 0.9);
    Arrays.setAll(requests, i -> boxes[(int) zipf.next(random)]);
  }

  /**
   * Returns the same keys for each call, but in new boxes, so that a cache must call {@code
   * equals}. They are random, because consecutive numbers would never collide in a hash table.
   */
  static Long[] boxes(int keys) {
    return new SplittableRandom(1).longs(keys).boxed().toArray(Long[]::new);
  }

  Long next() {
    return requests[position++ & (LENGTH - 1)];
  }
}
