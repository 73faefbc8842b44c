package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts and small flushes do not leave more and more files behind. */
class FileCountTest extends InMemoryStoreFixture {
  private static int tables(LsmStore store) {
    return store.stats().levels().stream().mapToInt(LsmStats.Level::tables).sum();
  }

  private static final int OPENINGS = Tier.select(200, 300, 10_000);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reopeningForEachWriteCreatesFewTables(boolean ascending) {
    SeededRandom random = SeededRandom.of(1);
    Set<Integer> keys = new HashSet<>();
    int mostTables = 0;
    for (int i = 0; i < OPENINGS; i++) {
      int key = ascending ? i : random.nextInt(1 << 30);
      keys.add(key);
      try (LsmStore store = LsmStore.open(directory, options().build())) {
        store.put(key(key), VALUE);
        mostTables = Math.max(mostTables, tables(store));
      }
    }

    System.out.println(OPENINGS + " openings: " + mostTables + " tables at most");
    assertThat(mostTables).isLessThan(20);
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      assertThat(keys).allSatisfy(key -> assertThat(store.get(key(key))).isEqualTo(VALUE));
    }
  }

  @Test
  void aStoreThatIsAlwaysClosedImmediatelyHasFewTables() {
    LsmOptions options = Buffered.options().memoryBytes(1 << 20).build();
    for (int i = 0; i < 100; i++) {
      try (LsmStore store = LsmStore.open(directory, options)) {
        store.put(key(i), VALUE);
      }
    }

    try (LsmStore store = LsmStore.open(directory, options)) {
      assertThat(tables(store)).isLessThan(20);
    }
  }

  @Test
  void openingsWithoutWritesLeaveFewFiles() throws IOException {
    LsmOptions options = options().build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(key(1), VALUE);
    }
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.DELETE) {
        images.add(disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)));
      }
    });

    for (int i = 0; i < 30; i++) {
      LsmStore.open(directory, options).close();
    }

    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).hasSizeLessThan(12);
    }
    for (CrashFileSystem image : images) {
      try (LsmStore store = LsmStore.open(image.getPath("/db"), options().build())) {
        assertThat(store.get(key(1))).as("after a power loss").isEqualTo(VALUE);
      }
    }
  }

  @Test
  void singleEntriesDoNotRewriteTheStore() {
    SeededRandom random = SeededRandom.of(1);
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      for (int i = 0; i < 20_000; i++) {
        store.put(key(random.nextInt()), noise(i, 50));
      }
      store.compact();
      long before = store.stats().tableBytesWritten();

      for (int i = 0; i < 100; i++) {
        store.put(key(random.nextInt()), VALUE);
        store.flush();
      }

      assertThat(store.stats().tableBytesWritten() - before)
          .isLessThan(store.stats().tableBytes() / 4);
      assertThat(tables(store)).isLessThan(60);
    }
  }

  /** Guards against this pitfall: a store with many tables needs a file descriptor for each. */
  @Test
  void readsMoreTablesThanItMayKeepOpen() {
    LsmOptions options = options().memTableBytes(4096).maxOpenTables(16).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      for (int i = 0; i < 3_000; i++) {
        store.put(key(i), noise(i, 100));
      }
      store.compact();
      assertThat(tables(store)).isGreaterThan(50);
    }

    try (LsmStore store = LsmStore.open(directory, options)) {
      for (int i = 0; i < 3_000; i++) {
        assertThat(store.get(key(i))).isEqualTo(noise(i, 100));
      }
    }
  }
}
