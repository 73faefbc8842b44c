package io.ashlar.benchmarks.suites.resilience;

import dev.failsafe.RateLimiter;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Failsafe's two rate limiters, without an executor. */
public final class FailsafeLimiters {

  private FailsafeLimiters() {}

  /** Returns a limiter that never rejects, which the pipeline uses, too. */
  static RateLimiter<String> smooth() {
    return RateLimiter.<String>smoothBuilder(Settings.PERMITS_PER_SECOND, Duration.ofSeconds(1))
        .build();
  }

  /** Evenly spaced permits. */
  public static final class Smooth implements Limiter {
    @Override
    public BooleanSupplier plenty() {
      return smooth()::tryAcquirePermit;
    }

    @Override
    public BooleanSupplier scarce() {
      RateLimiter<String> limiter =
          RateLimiter.<String>smoothBuilder(1, Duration.ofHours(1)).build();
      return limiter::tryAcquirePermit;
    }
  }

  /** All permits at the start of each period. */
  public static final class Bursty implements Limiter {
    @Override
    public BooleanSupplier plenty() {
      RateLimiter<String> limiter =
          RateLimiter.<String>burstyBuilder(Settings.PERMITS_PER_SECOND, Duration.ofSeconds(1))
              .build();
      return limiter::tryAcquirePermit;
    }

    @Override
    public BooleanSupplier scarce() {
      RateLimiter<String> limiter =
          RateLimiter.<String>burstyBuilder(1, Duration.ofHours(1)).build();
      return limiter::tryAcquirePermit;
    }
  }
}
