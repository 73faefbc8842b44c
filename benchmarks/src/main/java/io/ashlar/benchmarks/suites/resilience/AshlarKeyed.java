package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.resilience.keyed.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import java.time.Duration;

/** Our limiter for many keys, with a capacity for all of them. */
public final class AshlarKeyed implements Keyed {

  @Override
  public Limited of(long permits, Duration period, int keys) {
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.of(permits, period), permits))
            .capacity(keys)
            .build();
    return new Limited(limiter, limiter::tryAcquire);
  }
}
