package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a store needs on the disk and on the heap besides its data. */
class FootprintTest extends InMemoryStoreFixture {
  private static final WriteOptions UNLOGGED = WriteOptions.ofDefaults().with(Durability.NONE);

  /** Fails if the log allocates its segments ahead although it has never had a record. */
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aStoreThatNeverLogsHasOnlyTinyLogFiles(boolean isUnloggedByDefault, boolean isMapped)
      throws IOException {
    CrashFileSystem fileSystem = isMapped ? CrashFileSystem.builder().mapping().build() : disk;
    Path folder = fileSystem.getPath("/db");
    // With system calls, the file grows only when a record exceeds its first block.
    byte[] value = isMapped ? VALUE : noise(1, 4096);
    WriteOptions defaults = isUnloggedByDefault ? UNLOGGED : Buffered.WRITES;
    try (LsmStore store =
        LsmStore.open(folder, options().memoryBytes(64 << 20).writeOptions(defaults).build())) {
      for (int i = 0; i < 5; i++) {
        store.write(new WriteBatch().put(key(i), VALUE), UNLOGGED);
        store.flush();
      }

      assertThat(logBytes(folder)).isLessThanOrEqualTo(3 * 4096);

      store.write(new WriteBatch().put(key(5), value), WriteOptions.sync());
      assertThat(logBytes(folder)).as("after the first record").isGreaterThan(1 << 20);
      CrashFileSystem after = fileSystem.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
      try (LsmStore recovered = LsmStore.open(after.getPath("/db"), options().build())) {
        assertThat(recovered.get(key(5))).isEqualTo(value);
      }
    }
  }

  private static long logBytes(Path folder) throws IOException {
    long bytes = 0;
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder)) {
      for (Path file : logs) {
        boolean isLog = file.toString().endsWith(".log") || file.toString().endsWith(".spare");
        bytes += isLog ? Files.size(file) : 0;
      }
    }
    return bytes;
  }

  /** Each table keeps five of its keys on the heap, and the cache must make room for them. */
  @Test
  void longKeysCountInTheBudget() {
    try (LsmStore store = LsmStore.open(directory, options().memoryBytes(8 << 20).build())) {
      for (int i = 0; i < 50; i++) {
        store.put(noise(i, 60_000), VALUE);
      }
      store.compact();

      LsmStats stats = store.stats();
      long tables = stats.levels().stream().mapToInt(LsmStats.Level::tables).sum();
      assertThat(stats.indexBytes()).isBetween(tables * 300_000, tables * 310_000);
    }
  }

  /** Fails if each store of a budget may remember as many deleted keys as all of them together. */
  @Test
  void theRememberedDeletionsOfAllStoresTakeAThirtySecondOfTheirBudget() {
    MemoryBudget budget = MemoryBudget.ofBytes(4 << 20);
    List<LsmStore> stores = new ArrayList<>();
    try {
      for (int i = 0; i < 6; i++) {
        LsmStore store = LsmStore.open(disk.getPath("/" + i), options().memory(budget).build());
        stores.add(store);
        for (int queue = 0; queue < 400; queue++) {
          int first = 200 * queue;
          WriteBatch takes = new WriteBatch().put(key(first + 199), VALUE);
          IntStream.range(first, first + 130).forEach(number -> takes.delete(key(number)));
          store.write(takes);
          try (LsmIterator iterator = store.iterator()) {
            iterator.seek(key(first));
          }
        }
      }

      assertThat(stores.stream().mapToLong(store -> store.stats().iteratorBytes()).sum())
          .isBetween(budget.bytes() / 64, budget.bytes() / 32);
    } finally {
      stores.forEach(LsmStore::close);
    }
  }
}
