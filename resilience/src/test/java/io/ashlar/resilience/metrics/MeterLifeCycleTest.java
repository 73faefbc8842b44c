package io.ashlar.resilience.metrics;

import io.ashlar.conventions.MeterBinderContract;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Retry;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    ResilienceMetrics metrics =
        new ResilienceMetrics()
            .retry(Retry.ofDefaults("stock"))
            .rateLimiter(RateLimiter.of(Limit.tokenBucket(Rate.perSecond(1), 1)));
    metrics.bindTo(registry);
    return metrics;
  }
}
