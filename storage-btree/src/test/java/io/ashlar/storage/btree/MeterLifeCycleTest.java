package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    BTreeStore store = Stores.inMemory();
    new BTreeMetrics(store).bindTo(registry);
    return store;
  }

  @Test
  void metersFollowTheStoreWithTheirName() {
    MeterRegistry registry = new SimpleMeterRegistry();
    BTreeStore first = Stores.inMemory();
    new BTreeMetrics(first).bindTo(registry);
    BTreeStore second = Stores.inMemory();
    new BTreeMetrics(second).bindTo(registry);
    Stores.put(second, 0, 1, "x");

    first.close();

    assertThat(registry.get("ashlar.btree.commits").tag("name", "btree").functionCounter().count())
        .isEqualTo(1);
    assertThat(registry.get("ashlar.btree.writable").gauge().value()).isEqualTo(1);
    second.close();
    assertThat(registry.getMeters()).isEmpty();
  }
}
