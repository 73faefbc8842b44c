package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.storage.log.Timing;
import io.ashlar.testkit.files.CrashFileSystem;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LsmMetricsTest {
  @Test
  void reportsBloomFilterEffectiveness() {
    LsmOptions options = Buffered.options().memoryBytes(8 << 20).executor(Runnable::run).build();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/db"), options)) {
      for (int i = 0; i < 2000; i += 2) {
        store.put(key(i), new byte[10]);
      }
      store.flush();
      for (int i = 0; i < 1999; i++) {
        assertThat(store.get(key(i)) != null).isEqualTo(i % 2 == 0);
      }

      LsmStats stats = store.stats();

      assertThat(stats.filterNegatives() + stats.filterFalsePositives()).isEqualTo(999);
      assertThat(stats.filterFalsePositives()).isBetween(1L, 30L);
    }
  }

  @Test
  void countsTablesThatGetAllSkips() {
    LsmOptions options = Buffered.options().memoryBytes(8 << 20).executor(Runnable::run).build();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/db"), options)) {
      List<byte[]> older = new ArrayList<>();
      for (int i = 0; i < 200; i += 2) {
        older.add(key(i));
        store.put(key(i), new byte[10]);
      }
      store.flush();
      for (int i = 1; i < 200; i += 2) {
        store.put(key(i), new byte[10]);
      }
      store.flush();
      older.forEach(key -> assertThat(store.get(key)).hasSize(10));
      long spared = store.stats().filterNegatives();

      assertThat(store.getAll(older)).hasSize(100).doesNotContainNull();

      assertThat(store.stats().filterNegatives()).isEqualTo(2 * spared).isPositive();
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @Test
  void publishesStoreStatistics() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    LsmOptions options = Buffered.options().memoryBytes(8 << 20).executor(Runnable::run).build();
    LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/birds"), options);
    new LsmMetrics(store).bindTo(registry);

    for (int i = 0; i < 1000; i++) {
      store.put(new byte[] {(byte) i}, new byte[100]);
    }
    store.compact();
    store.get(new byte[] {1});
    store.get(new byte[] {1});

    LsmStats stats = store.stats();
    assertThat(stats.writtenBytes()).isGreaterThan(100_000);
    assertThat(stats.writeAmplification()).isBetween(0.001, 1.0);
    assertThat(stats.readAmplification()).as("the memtable and a level").isEqualTo(2);
    assertThat(stats.spaceAmplification()).isEqualTo(1);
    assertThat(registry.get("ashlar.lsm.tables").tag("name", "birds").gauge().value())
        .isEqualTo(stats.tableBytes())
        .isPositive();
    assertThat(registry.get("ashlar.lsm.cache").tag("result", "hit").functionCounter().count())
        .isPositive();
    assertThat(registry.get("ashlar.lsm.writable").gauge().value()).isOne();
    assertThat(registry.getMeters())
        .allSatisfy(meter -> assertThat(meter.getId().getDescription()).isNotBlank());

    store.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void timersCountFlushesCompactionsAndFsyncs() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    CrashFileSystem disk = CrashFileSystem.create();
    AtomicLong nanos = new AtomicLong();
    disk.onOperation(operation -> nanos.addAndGet(1_000));
    LsmOptions options = LsmOptions.builder().ticker(nanos::get).executor(Runnable::run).build();
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options)) {
      new LsmMetrics(store).bindTo(registry);
      Timing fsyncsBefore = store.stats().fsyncTiming();

      store.put(key(1), new byte[10]);
      store.put(key(2), new byte[10]);
      Timing fsyncs = store.stats().fsyncTiming().minus(fsyncsBefore);
      store.flush();
      store.put(key(1), new byte[20]);
      store.compact();

      LsmStats stats = store.stats();
      assertThat(fsyncs.count()).isEqualTo(2);
      assertThat(stats.flushTiming().count()).isEqualTo(2);
      Map.of(
              "flush",
              stats.flushTiming(),
              "compaction",
              stats.compactionTiming(),
              "fsync",
              stats.fsyncTiming())
          .forEach((name, timing) -> {
            FunctionTimer timer = registry.get("ashlar.lsm." + name + ".duration").functionTimer();
            assertThat(timer.count()).isPositive().isEqualTo(timing.count());
            assertThat(timer.totalTime(TimeUnit.NANOSECONDS))
                .isPositive()
                .isCloseTo(timing.totalNanos(), within(1.0));
          });
    }
  }
}
