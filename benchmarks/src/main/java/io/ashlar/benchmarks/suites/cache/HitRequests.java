package io.ashlar.benchmarks.suites.cache;

import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.util.Arrays;

/**
 * Requests that all find a value in a full cache.
 *
 * <p>A full cache may do more work: Caffeine records reads only once it is half full, which a cache
 * of 40,000 with 20,000 entries only just is. A cache with an exact bound holds as many entries as
 * its capacity. A cache with an approximate bound, such as Guava's, which bounds each segment,
 * evicts a few while it is being filled. It gets requests only for the keys that it kept.
 */
final class HitRequests {
  /**
   * The smallest share of the capacity that a cache must hold. With fewer entries, the measured
   * cache would be a smaller one.
   */
  private static final double FULL = 0.95;

  private HitRequests() {}

  /**
   * Fills the cache and samples requests for its keys with a Zipf distribution.
   *
   * @param cache opened with {@code capacity}, empty
   * @param capacity number of keys to put
   * @param count number of requests
   * @return boxes that are equal but not identical to the keys in the cache
   * @throws IllegalStateException if the cache holds much less than its capacity, or if a request
   *     misses
   */
  static Long[] fill(CacheSubject cache, int capacity, int count) {
    for (Long key : Keys.boxes(capacity)) {
      cache.put(key, key);
    }
    Long[] held =
        Arrays.stream(Keys.boxes(capacity))
            .filter(key -> cache.get(key) != null)
            .toArray(Long[]::new);
    if (held.length < FULL * capacity) {
      throw new IllegalStateException(
          "held=" + held.length + ", must be " + FULL + " of " + capacity + " at least");
    }
    Long[] requests = draw(held, count);
    long misses = Arrays.stream(requests).filter(key -> cache.get(key) == null).count();
    if (misses > 0) {
      throw new IllegalStateException("misses=" + misses + " of " + count + ", must be 0");
    }
    return requests;
  }

  private static Long[] draw(Long[] held, int count) {
    SeededRandom random = SeededRandom.of(CacheBenchmark.SEED);
    KeyDistribution zipf = KeyDistribution.scrambledZipf(held.length, CacheBenchmark.EXPONENT);
    Long[] requests = new Long[count];
    for (int i = 0; i < count; i++) {
      requests[i] = held[(int) zipf.next(random)];
    }
    return requests;
  }
}
