package io.ashlar.cache;

import io.ashlar.cache.update.WriteBehindCache;
import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    WriteBehindCache<String, String> cache =
        WriteBehindCache.<String, String>builder(
                Cache.builder().maximumSize(1).build(), key -> null, changes -> {})
            .build();
    new CacheMetrics(cache).bindTo(registry);
    return cache;
  }
}
