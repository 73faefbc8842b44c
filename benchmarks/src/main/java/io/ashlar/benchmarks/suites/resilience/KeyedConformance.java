package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.time.Duration;
import java.util.function.LongPredicate;

/** Checks that each key has its own limit, so that one key cannot use the permits of another. */
public final class KeyedConformance implements Conformance {
  private static final int KEYS = 1_000;
  private static final int PERMITS = 3;

  @Override
  public void check(String adapter) {
    LongPredicate limiter =
        Keyed.named(adapter).of(PERMITS, Duration.ofHours(1), 8 * KEYS).tryAcquire();
    for (int permit = 0; permit < PERMITS; permit++) {
      require(adapter, "grants what a key has", KEYS, granted(limiter));
    }
    require(adapter, "rejects what it has not", 0, granted(limiter));
  }

  private static int granted(LongPredicate limiter) {
    int granted = 0;
    for (int number = 0; number < KEYS; number++) {
      granted += limiter.test(Keyed.key(number)) ? 1 : 0;
    }
    return granted;
  }

  private static void require(String adapter, String rule, int expected, int actual) {
    if (expected != actual) {
      throw new AssertionError(
          adapter + ": " + rule + ": expected " + expected + ", was " + actual);
    }
  }
}
