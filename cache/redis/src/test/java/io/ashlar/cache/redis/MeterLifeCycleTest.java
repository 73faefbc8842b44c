package io.ashlar.cache.redis;

import io.ashlar.cache.Cache;
import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) {
    TieredCache<String, String> cache =
        new TieredCacheBuilder<>(Cache.builder().maximumSize(1), new MapStore(), new Texts())
            .build();
    new TierMetrics(cache).bindTo(registry);
    return cache;
  }
}
