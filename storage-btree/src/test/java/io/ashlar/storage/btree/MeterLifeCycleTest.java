package io.ashlar.storage.btree;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    BTreeStore store = Stores.inMemory();
    new BTreeMetrics(store).bindTo(registry);
    return store;
  }
}
