package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Our token bucket. */
public final class AshlarLimiter implements Limiter {

  static RateLimiter bucket(Rate rate) {
    return RateLimiter.of(Limit.tokenBucket(rate, rate.permits()));
  }

  @Override
  public BooleanSupplier plenty() {
    return bucket(Rate.perSecond(Settings.PERMITS_PER_SECOND))::tryAcquire;
  }

  @Override
  public BooleanSupplier scarce() {
    return bucket(Rate.of(1, Duration.ofHours(1)))::tryAcquire;
  }
}
