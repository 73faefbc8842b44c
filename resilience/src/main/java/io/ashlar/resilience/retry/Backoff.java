package io.ashlar.resilience.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the delay between retry attempts.
 *
 * <p>Longer waits give a service time to recover. Random waits (jitter) keep callers that failed
 * together from retrying together. {@linkplain #fullJitter Full} jitter spreads them best,
 * {@linkplain #equalJitter equal} jitter never waits less than half of the time, and {@linkplain
 * #decorrelatedJitter decorrelated} jitter derives each wait from the previous one (Brooker,
 * Exponential Backoff and Jitter, AWS Architecture Blog, 2015).
 *
 * <p>No backoff limits the load of an overloaded service if new callers keep coming. That takes a
 * {@link RetryBudget}.
 *
 * <p>Implementations are stateless.
 */
@FunctionalInterface
public interface Backoff {
  /**
   * Returns the wait after a failed attempt.
   *
   * @param attempt the number of the failed attempt, from 1
   * @param lastNanos the previous wait; 0 after the first attempt
   * @param random a source of randomness
   * @return nanoseconds, not negative
   */
  long nanos(int attempt, long lastNanos, RandomGenerator random);

  /** {@return a backoff without waits} */
  static Backoff none() {
    return (attempt, lastNanos, random) -> 0;
  }

  /**
   * {@return a backoff whose waits are all equal}
   *
   * @param wait from 0 to 366 days
   * @throws IllegalArgumentException if the duration is out of range
   */
  static Backoff fixed(Duration wait) {
    long nanos = ExponentialDelay.checked("wait", wait);
    return (attempt, lastNanos, random) -> nanos;
  }

  /**
   * {@return a backoff whose waits double: {@code min(maxDelay, initialDelay * 2^(attempt - 1))}}
   *
   * @param initialDelay the first wait, from 0 to 366 days
   * @param maxDelay the longest wait
   * @throws IllegalArgumentException if a time is out of range
   */
  static Backoff exponential(Duration initialDelay, Duration maxDelay) {
    ExponentialDelay ceiling = ExponentialDelay.doubling(initialDelay, maxDelay);
    return (attempt, lastNanos, random) -> ceiling.nanos(attempt);
  }

  /**
   * {@return a backoff whose waits grow by the given factor: {@code min(maxDelay, initialDelay *
   * factor^(attempt - 1))}}
   *
   * @param initialDelay the first wait, from 0 to 366 days
   * @param factor the ratio of each wait to the previous one, finite and at least 1
   * @param maxDelay the longest wait
   * @throws IllegalArgumentException if an argument is out of range
   */
  static Backoff exponential(Duration initialDelay, double factor, Duration maxDelay) {
    ExponentialDelay ceiling = ExponentialDelay.of(initialDelay, factor, maxDelay);
    return (attempt, lastNanos, random) -> ceiling.nanos(attempt);
  }

  /**
   * {@return a backoff with random waits between 0 and the exponential wait}
   *
   * @param initialDelay the first wait, from 0 to 366 days
   * @param maxDelay the longest wait
   * @throws IllegalArgumentException if a time is out of range
   */
  static Backoff fullJitter(Duration initialDelay, Duration maxDelay) {
    ExponentialDelay ceiling = ExponentialDelay.doubling(initialDelay, maxDelay);
    return (attempt, lastNanos, random) -> ExponentialDelay.upTo(ceiling.nanos(attempt), random);
  }

  /**
   * {@return a backoff with random waits between half of the exponential wait and all of it}
   *
   * @param initialDelay the first wait, from 0 to 366 days
   * @param maxDelay the longest wait
   * @throws IllegalArgumentException if a time is out of range
   */
  static Backoff equalJitter(Duration initialDelay, Duration maxDelay) {
    ExponentialDelay ceiling = ExponentialDelay.doubling(initialDelay, maxDelay);
    return (attempt, lastNanos, random) -> {
      long maxNanos = ceiling.nanos(attempt);
      return maxNanos - maxNanos / 2 + ExponentialDelay.upTo(maxNanos / 2, random);
    };
  }

  /**
   * {@return a backoff with random waits between the first wait and three times the last one}
   *
   * @param initialDelay the first wait, from 0 to 366 days
   * @param maxDelay the longest wait
   * @throws IllegalArgumentException if a time is out of range
   */
  static Backoff decorrelatedJitter(Duration initialDelay, Duration maxDelay) {
    ExponentialDelay ceiling = ExponentialDelay.doubling(initialDelay, maxDelay);
    return (attempt, lastNanos, random) -> {
      long low = ceiling.firstNanos();
      long high = Math.max(3 * Math.max(lastNanos, low), low);
      return Math.min(ceiling.maxNanos(), low + ExponentialDelay.upTo(high - low, random));
    };
  }
}
