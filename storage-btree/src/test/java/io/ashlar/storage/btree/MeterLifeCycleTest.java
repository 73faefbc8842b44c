package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.conventions.MeterBinderContract;
import io.ashlar.testkit.files.CrashFileSystem;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

  @Test
  void timersCountCommitsCheckpointsAndFsyncs() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (BTreeStore store = BTreeStore.open(CrashFileSystem.create().getPath("/db"))) {
      new BTreeMetrics(store).bindTo(registry);
      BTreeStats before = store.stats();

      Stores.put(store, 0, 100, "x");
      Stores.put(store, 0, 100, "y");
      BTreeStats committed = store.stats();
      store.checkpoint();

      BTreeStats after = store.stats();
      assertThat(committed.commitTiming().count()).isEqualTo(2);
      assertThat(committed.fsyncTiming().minus(before.fsyncTiming()).count()).isEqualTo(2);
      assertThat(after.checkpointTiming().minus(committed.checkpointTiming()).count()).isOne();
      Map.of(
              "commit",
              after.commitTiming(),
              "checkpoint",
              after.checkpointTiming(),
              "fsync",
              after.fsyncTiming())
          .forEach((name, timing) -> {
            FunctionTimer timer =
                registry.get("ashlar.btree." + name + ".duration").functionTimer();
            assertThat(timer.count()).isEqualTo(timing.count());
            assertThat(timer.totalTime(TimeUnit.NANOSECONDS))
                .isPositive()
                .isCloseTo(timing.totalNanos(), within(1.0));
          });
    }
  }
}
