package io.ashlar.storage.lsm.generated;

import static io.ashlar.storage.log.StorageCodec.ints;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.recovery.DurableStore;
import io.ashlar.testkit.recovery.DurableStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * The store keeps the contract of every durable store: power is lost before every single operation
 * on the file system, and the store is opened on the remaining data.
 */
@Tag("long")
@Tag("generated")
class PowerLossTest extends DurableStoreContract {

  @Override
  protected int commits() {
    return Tier.select(80, 150, 2_000);
  }

  @Override
  protected int sample() {
    return Tier.select(64, 16, 1);
  }

  @Override
  protected DurableStore open(Path directory) {
    return new StoreOfBatches(LsmStore.open(directory, options()));
  }

  private static LsmOptions options() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .levelRatio(3)
        .executor(Runnable::run)
        .random(SeededRandom.of(1))
        .build();
  }

  /**
   * Writes into mapped memory are not file operations, so this test takes its images after each
   * write.
   */
  @Seeds(value = 3, longTier = 2, quick = 1)
  void mappedWritesSurviveAKillAndAPowerLossKeepsAPrefix(SeededRandom random) {
    assertThat(crashAfterEachWrite(CrashFileSystem.builder().mapping().build(), random))
        .isGreaterThan(20);
  }

  @Seeds(value = 3, longTier = 2, quick = 1)
  void unmappedWritesSurviveAKillAndAPowerLossKeepsAPrefix(SeededRandom random) {
    assertThat(crashAfterEachWrite(CrashFileSystem.create(), random)).isZero();
  }

  @Seeds(value = 20, longTier = 3, quick = 1)
  void everyKindOfWriteSurvivesAPowerLossByDefault(SeededRandom random) {
    CrashFileSystem disk = CrashFileSystem.builder().mapping().build();
    try (LsmStore store = LsmStore.open(disk.getPath("/db"))) {
      TypedStore<Integer, Integer> view = store.typed("v", ints(), ints());
      List<IntConsumer> writes =
          List.of(
              key -> view.put(key, random.nextInt()),
              key -> view.put(key, random.nextInt(), Duration.ofDays(1)),
              key -> view.putIfAbsent(key, random.nextInt()),
              key -> view.compareAndSet(key, view.getOrDefault(key, 0), random.nextInt()),
              key -> view.update(key, old -> random.nextInt()),
              view::delete,
              key -> view.deleteRange(key, key + 2),
              key ->
                  store.write(
                      new WriteBatch().put(view, key, random.nextInt()),
                      WriteOptions.ofDefaults().with(StallPolicy.failFast())),
              key -> { // A caller that finds its key relies on a write that was not yet synced.
                store.write(new WriteBatch().put(view, key, random.nextInt()), Buffered.WRITES);
                assertThat(view.putIfAbsent(key, 0)).isFalse();
              });
      for (int step = 0; step < 5 * writes.size(); step++) {
        writes.get(step % writes.size()).accept(random.nextInt(4));

        Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/db");
        try (LsmStore recovered = LsmStore.open(image)) {
          assertThat(recovered.typed("v", ints(), ints()).entries().stream().toList())
              .as("step %s", step)
              .isEqualTo(view.entries().stream().toList());
        }
      }
    }
  }

  /** Returns the number of writes that needed no file operation. */
  private static int crashAfterEachWrite(CrashFileSystem disk, SeededRandom random) {
    int mappedWrites = 0;
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options())) {
      for (int written = 1; written <= 40; written++) {
        long operations = disk.operationCount();
        store.put(new byte[] {(byte) written}, new byte[random.nextInt(700)]);
        mappedWrites += disk.operationCount() == operations ? 1 : 0;
        for (CrashPolicy policy : CrashPolicy.values()) {
          try (StoreOfBatches recovered =
              new StoreOfBatches(
                  LsmStore.open(disk.crash(policy, random).getPath("/db"), options()))) {
            List<Integer> keys =
                recovered.scan().stream().map(entry -> (int) entry.getKey()[0]).toList();
            assertThat(keys)
                .as("%s after write %s", policy, written)
                .isEqualTo(
                    IntStream.rangeClosed(
                            1, policy == CrashPolicy.PROCESS_KILL ? written : keys.size())
                        .boxed()
                        .toList());
          }
        }
      }
    }
    return mappedWrites;
  }

  /** A recovered store can be written to, and has no table files that it does not refer to. */
  @Override
  protected void checkRecovered(DurableStore store, Path directory) throws IOException {
    LsmStore recovered = ((StoreOfBatches) store).store;
    recovered.put(new byte[] {2}, new byte[] {2});
    assertThat(((CrashFileSystem) directory.getFileSystem()).mappingCount() > 0)
        .as("the log is mapped")
        .isEqualTo(Files.getFileStore(directory).type().equals("tmpfs"));
    recovered.flush();
    long tables = recovered.stats().levels().stream().mapToLong(LsmStats.Level::tables).sum();
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.filter(file -> FileKind.TABLE.number(file.getFileName().toString()) >= 0))
          .as("tables without orphans")
          .hasSize((int) tables);
    }
  }

  /** A store whose commits are write batches. */
  private static final class StoreOfBatches implements DurableStore {
    private final LsmStore store;
    private WriteBatch batch = new WriteBatch();

    StoreOfBatches(LsmStore store) {
      this.store = store;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      batch.put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      batch.delete(key);
    }

    @Override
    public void commit() {
      write(WriteOptions.sync());
    }

    @Override
    public void commitUnsynced() {
      write(Buffered.WRITES);
    }

    private void write(WriteOptions options) {
      store.write(batch, options);
      batch = new WriteBatch();
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> scan() {
      List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
      try (LsmIterator iterator = store.iterator(ReadOptions.ofDefaults())) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          entries.add(Map.entry(iterator.key(), iterator.value()));
        }
      }
      return entries;
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
