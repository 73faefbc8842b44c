package io.ashlar.examples.simulators.trace;

import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.util.Locale;
import java.util.function.LongConsumer;

/**
 * A random trace with a seed: simple patterns for which policies are strong or weak, and two
 * mixtures.
 *
 * @param pattern the order of the keys
 * @param requests number of requests, at least 1
 * @param seed the same seed gives the same requests on every JDK
 */
public record SyntheticTrace(Pattern pattern, long requests, long seed) implements Trace {
  private static final long POPULAR_KEYS = 100_000;
  private static final KeyDistribution POPULAR = KeyDistribution.zipf(POPULAR_KEYS, 0.9);
  private static final long LOOP_KEYS = 3_000;
  private static final long BURST = 10_000;
  private static final long SHIFT_EVERY = 200_000;

  /** First key of a range that contains no popular key. */
  private static final long FIRST_SCAN_KEY = 1L << 40;

  /** The patterns of a synthetic trace. */
  public enum Pattern {
    /**
     * Independent draws, Zipf 0.9 over 100,000 keys. Only the frequency of a key helps to predict
     * the next request.
     */
    ZIPF,
    /** Every key once, so there are no hits. */
    SCAN,
    /** 3,000 keys in a loop. In a smaller cache, LRU always evicts the key that is needed next. */
    LOOP,
    /** Zipf, but the last 10,000 of every 40,000 requests scan keys that are never used again. */
    ZIPF_SCAN,
    /** Zipf, with a new set of popular keys after every 200,000 requests. */
    ZIPF_SHIFT
  }

  /** Checks the number of requests. */
  public SyntheticTrace {
    if (requests < 1) {
      throw new IllegalArgumentException("requests=" + requests + ", must be >= 1");
    }
  }

  @Override
  public String label() {
    return pattern.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public void forEach(LongConsumer request) {
    SeededRandom random = SeededRandom.of(seed);
    for (long i = 0; i < requests; i++) {
      request.accept(key(i, random));
    }
  }

  private long key(long i, SeededRandom random) {
    return switch (pattern) {
      case ZIPF -> POPULAR.next(random);
      case SCAN -> i;
      case LOOP -> i % LOOP_KEYS;
      case ZIPF_SCAN -> i % (4 * BURST) < 3 * BURST ? POPULAR.next(random) : FIRST_SCAN_KEY + i;
      case ZIPF_SHIFT -> POPULAR.next(random) + i / SHIFT_EVERY * POPULAR_KEYS;
    };
  }
}
