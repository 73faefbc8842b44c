package io.ashlar.kv;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    LocalCluster cluster = LocalCluster.inMemory("ada");
    new KvMetrics(cluster.start("ada")).bindTo(registry);
    return cluster;
  }
}
