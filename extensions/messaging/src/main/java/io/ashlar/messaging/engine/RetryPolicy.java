package io.ashlar.messaging.engine;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether and when a failed handler is called again. */
public record RetryPolicy(int maxAttempts, Backoff backoff, Predicate<Throwable> retryIf) {
  /** The special delay that means that there is no further attempt. */
  public static final long NEVER = -1;

  /** About an hour in total, which outlasts a deployment or a failover. */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(
          20, Backoff.equalJitter(Duration.ofSeconds(1), Duration.ofMinutes(10)), failure -> true);

  private static final Logger LOG = LoggerFactory.getLogger(RetryPolicy.class);
  private static final int REPLAYED_WAITS = 32;

  public RetryPolicy withMaxAttempts(int attempts) {
    return new RetryPolicy(
        Checks.range("maxAttempts", attempts, 1, Integer.MAX_VALUE), backoff, retryIf);
  }

  public RetryPolicy withBackoff(Backoff waits) {
    return new RetryPolicy(maxAttempts, requireNonNull(waits, "backoff"), retryIf);
  }

  public RetryPolicy withRetryIf(Predicate<Throwable> predicate) {
    return new RetryPolicy(maxAttempts, backoff, requireNonNull(predicate, "retryIf"));
  }

  /** Returns the wait after a failed attempt, counted from 1, or {@link #NEVER}. */
  public long delayMillis(int attempt, Throwable failure) {
    if (attempt >= maxAttempts || failure instanceof InvalidMessageException) {
      return NEVER;
    }
    try {
      if (!retryIf.test(failure)) {
        return NEVER;
      }
      // Some backoffs compute a wait from the previous one, which is not stored. So the last few
      // waits are recomputed.
      long nanos = 0;
      for (int i = Math.max(1, attempt - REPLAYED_WAITS); i <= attempt; i++) {
        nanos = backoff.nanos(i, nanos, ThreadLocalRandom.current());
      }
      return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos));
    } catch (Throwable e) {
      LOG.warn("retryIf or backoff has failed; the default backoff applies", e);
      return TimeUnit.NANOSECONDS.toMillis(
          DEFAULT.backoff.nanos(attempt, 0, ThreadLocalRandom.current()));
    }
  }
}
