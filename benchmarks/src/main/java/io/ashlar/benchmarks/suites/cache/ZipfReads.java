package io.ashlar.benchmarks.suites.cache;

import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;

/**
 * The requests of one thread that uses a cache in the usual way: it reads a key with a Zipf
 * distribution, and puts it if it is missing.
 *
 * <p>The keys are sampled before the clock starts. There are many more keys than the cache can
 * hold, so it keeps evicting. A miss costs a put, so a cache that keeps the wrong keys takes more
 * time.
 *
 * <p>Not thread-safe.
 */
final class ZipfReads {
  /** Number of requests before the sequence repeats. */
  static final int PASS = 1 << 20;

  private static final int MASK = PASS - 1;

  private final Long[] asked;
  private final Long[] kept;
  private final int[] numbers = new int[PASS];
  private int turn;

  /**
   * Creates the requests of one thread.
   *
   * @param asked boxes of all keys, to read
   * @param kept other boxes of the same keys, to put
   * @param thread number of the thread; each thread has its own sequence with the same distribution
   */
  ZipfReads(Long[] asked, Long[] kept, int thread) {
    this.asked = asked;
    this.kept = kept;
    SeededRandom random = SeededRandom.of(CacheBenchmark.SEED).fork(thread);
    KeyDistribution zipf = KeyDistribution.scrambledZipf(asked.length, CacheBenchmark.FLATTER);
    for (int i = 0; i < PASS; i++) {
      numbers[i] = (int) zipf.next(random);
    }
  }

  /** Sends the next request and counts a hit or a miss. */
  Long send(CacheSubject cache, CacheBenchmark.Reads reads) {
    int number = numbers[turn++ & MASK];
    Long value = cache.get(asked[number]);
    if (value == null) {
      reads.misses++;
      value = kept[number];
      cache.put(value, value);
    } else {
      reads.hits++;
    }
    return value;
  }
}
