package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.EarlierStore;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** I/O errors, a full disk and flipped bits cause typed errors, and never a wrong result. */
@Tag("generated")
class StoreFaultTest {
  @AfterEach
  void clearInterrupt() {
    Thread.interrupted();
  }

  static Stream<FileFault> faults() {
    return Stream.of(
        FileFault.ioError(),
        FileFault.noSpace(),
        FileFault.outOfMemory(),
        FileFault.shortTransfer(1),
        FileFault.interrupt());
  }

  @ParameterizedTest
  @MethodSource("faults")
  @Tag("long")
  void losesNothingAcknowledgedWhicheverOperationFails(FileFault fault) {
    failEachOperation(fault, CrashFileSystem::create);
  }

  @ParameterizedTest
  @MethodSource("faults")
  @Tag("long")
  void losesNothingAcknowledgedWhicheverOperationFailsInAnEarlierStore(FileFault fault) {
    failEachOperation(fault, EarlierStore.REOPENED_AND_KILLED_WITH_COMMITS_IN_THE_LOG::onNewDisk);
  }

  private static void failEachOperation(FileFault fault, Supplier<CrashFileSystem> disks) {
    CrashFileSystem counted = disks.get();
    run(counted);
    for (long nth = 1; nth <= counted.operationCount(); nth += Tier.select(11, 3, 1)) {
      CrashFileSystem disk = disks.get();
      disk.injectAt(nth, fault, operation -> true);

      List<Map<Integer, String>> possible = run(disk);

      Thread.interrupted();
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED))
          .as("%s at operation %s", fault, nth)
          .isIn(possible);
    }
    System.out.println(fault + " at " + counted.operationCount() + " operations");
  }

  /** Returns the last acknowledged content, and that of later commits whose outcome is unknown. */
  private static List<Map<Integer, String>> run(CrashFileSystem disk) {
    List<Map<Integer, String>> possible = new ArrayList<>(List.of(Map.of()));
    BTreeStore store;
    try {
      store = Stores.open(disk);
    } catch (StorageException | OutOfMemoryError e) {
      return possible;
    }
    int failures = 0;
    for (int i = 0; i < 20; i++) {
      String value = Integer.toString(i).repeat(i % 6 == 0 ? 200 : 20);
      Map<Integer, String> next = new TreeMap<>(possible.get(0));
      IntStream.range(i * 7 % 60, i * 7 % 60 + 10).forEach(key -> next.put(key, value));
      possible.add(next);
      try {
        if (i == 15) {
          store.compact();
        }
        Stores.put(store, i * 7 % 60, i * 7 % 60 + 10, value);
        possible.retainAll(List.of(next));
      } catch (StorageException | OutOfMemoryError e) {
        failures++;
      }
    }
    if (store.stats().isWritable()) {
      assertThat(failures).as("the store continues after one error").isLessThanOrEqualTo(1);
    }
    try {
      store.close();
    } catch (OutOfMemoryError injected) { // The directory must be unlocked nevertheless.
    }
    disk.clearFaults();
    StoreDirectory.lock(Stores.directory(disk), StoreKind.BTREE, false).close();
    return possible;
  }

  /** The failed attempt must not free a spilled page twice, which makes the store read-only. */
  @Test
  void storeContinuesAfterAnIoErrorInACommitThatExceedsTheMemory() {
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeOptions options = Stores.tiny().logBytes(1 << 20).build();
    try (BTreeStore store = BTreeStore.open(Stores.directory(disk), options)) {
      Stores.put(store, 0, 200, "a".repeat(150));
      store.checkpoint();
      disk.injectAt(
          1,
          FileFault.ioError(),
          operation ->
              operation.kind() == OperationKind.WRITE
                  && operation.path().endsWith(".log")
                  && operation.length() > 2000);

      store.useTransaction(tx ->
          IntStream.range(0, 100).forEach(key -> Stores.tree(tx).put(2 * key, "b".repeat(150))));

      assertThat(store.verify().entries()).isEqualTo(200);
      assertThat(Stores.content(store)).containsEntry(198, "b".repeat(150));
    }
  }

  /** Guards against this pitfall: a failed fsync is retried. */
  @Test
  void failedFsyncMakesTheStoreReadOnlyUntilItIsReopened() {
    CrashFileSystem disk = CrashFileSystem.create();
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 1, "durable");
      disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

      assertThatThrownBy(() -> Stores.put(store, 0, 1, "unknown")).hasMessageContaining("outcome");

      assertThat(Stores.content(store)).containsEntry(0, "durable");
      assertThatThrownBy(() -> Stores.put(store, 1, 2, "x")).hasMessageContaining("reopen");
      assertThat(store.stats().isWritable()).isFalse();
    }
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 1, 2, "x");
    }
  }

  /** A commit that exceeds the memory writes its pages early, and fsyncs them in portions. */
  @Seeds(1)
  @Tag("long")
  void losesNothingAcknowledgedWhicheverFsyncOfALargeCommitFails(SeededRandom random) {
    BTreeOptions options =
        Stores.tiny().pageBytes(4_096).memoryBytes(128 << 10).logBytes(1 << 30).build();
    for (int nth = 1; nth <= 8; nth++) {
      CrashFileSystem disk = CrashFileSystem.create();
      Map<Integer, String> acknowledged = new TreeMap<>();
      try (BTreeStore store = BTreeStore.open(Stores.directory(disk), options)) {
        Stores.put(store, -1, 0, "durable");
        disk.injectAt(
            nth,
            FileFault.ioError(),
            OperationKind.FORCE.and(operation -> operation.path().endsWith("pages")));
        for (int commit = 0; commit < 3; commit++) {
          String value = Integer.toString(commit).repeat(random.nextInt(1_700, 2_000));
          try {
            Stores.put(store, 400 * commit, 400 * commit + 400, value);
            IntStream.range(400 * commit, 400 * commit + 400)
                .forEach(key -> acknowledged.put(key, value));
          } catch (StorageException e) {
            assertThat(store.stats().isWritable()).isFalse();
          }
        }
      }
      assertThat(
              Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)
                  .entrySet()
                  .containsAll(acknowledged.entrySet()))
          .as("fsync %s", nth)
          .isTrue();
    }
  }

  /**
   * Each fsync of a file fails in turn. The page cache then has what the disk lacks, so the
   * reopened store must not trust it: the power fails before each of its fsyncs.
   */
  @Seeds(1)
  void survivesAPowerLossAfterEachFailedFsyncAndAReopening(SeededRandom random) {
    AtomicInteger left = new AtomicInteger(-1);
    for (int at = 0; left.get() < 0; at += Tier.select(13, 1, 1)) {
      CrashFileSystem disk = CrashFileSystem.create();
      Map<Integer, String> acknowledged = new TreeMap<>();
      left.set(at);
      disk.inject(
          FileFault.ioError(),
          OperationKind.FORCE.and(operation ->
              !Files.isDirectory(disk.getPath(operation.path())) && left.getAndDecrement() == 0));
      Throwable failure = catchThrowable(() -> commitAndCheckpoint(disk, 0, 4, acknowledged));
      assertThat(failure == null || (left.get() < 0 && failure instanceof StorageException))
          .as("%s", failure)
          .isTrue();
      disk.clearFaults();
      Map<CrashFileSystem, Map<Integer, String>> images = new LinkedHashMap<>();
      disk.onOperation(operation -> {
        if (operation.kind() == OperationKind.FORCE && operation.path().endsWith("pages")) {
          CrashPolicy policy =
              random.nextBoolean()
                  ? CrashPolicy.ENTRIES_LOST
                  : CrashPolicy.values()[random.nextInt(CrashPolicy.values().length)];
          images.put(disk.crash(policy, random), Map.copyOf(acknowledged));
        }
      });
      commitAndCheckpoint(disk, 4, 5, acknowledged);
      images.forEach((image, expected) ->
          assertThat(
                  Stores.afterCrash(image, CrashPolicy.PROCESS_KILL)
                      .entrySet()
                      .containsAll(expected.entrySet()))
              .isTrue());
    }
  }

  /** The keys of the commits interleave, so each one replaces the pages of those before it. */
  private static void commitAndCheckpoint(
      CrashFileSystem disk, int from, int to, Map<Integer, String> acknowledged) {
    try (BTreeStore store = Stores.open(disk)) {
      for (int commit = from; commit < to; commit++) {
        Map<Integer, String> changes = new TreeMap<>();
        for (int key = commit; key < 200; key += 5) {
          changes.put(key, "commit " + commit);
        }
        store.useTransaction(tx -> changes.forEach(Stores.tree(tx)::put));
        acknowledged.putAll(changes);
        store.checkpoint();
      }
    }
  }

  /** The documented procedure works on a disk of any size, with or without restarts. */
  @Seeds(value = 8, quick = 1)
  void deletingAndCompactingFreesAFullDisk(SeededRandom random) throws IOException {
    fillAndFree(CrashFileSystem.create(), random);
  }

  @Seeds(value = 8, longTier = 2, quick = 1)
  void deletingAndCompactingFreesTheFullDiskOfAnEarlierStore(SeededRandom random)
      throws IOException {
    fillAndFree(EarlierStore.KILLED_WITH_LARGER_PAGES.onNewDisk(), random);
  }

  private static void fillAndFree(CrashFileSystem first, SeededRandom random) throws IOException {
    long capacity = random.nextInt(700 << 10, 1 << 20);
    BTreeOptions options =
        Stores.tiny()
            .pageBytes(1_024 << random.nextInt(2))
            .memoryBytes(128L << 10 << random.nextInt(5)) // A deletion must fit into it.
            .logBytes(16L << 10 << random.nextInt(7))
            .reserveBytes(192 << 10)
            .build();
    CrashFileSystem disk = first;
    disk.setCapacity(capacity);
    NavigableMap<Integer, String> model = new TreeMap<>();
    BTreeStore store = BTreeStore.open(Stores.directory(disk), options);
    for (int cycle = 0; cycle < 2; cycle++) {
      int before = model.size();
      int valueBytes = random.nextInt(4) == 0 ? 2_500 : 200;
      fill(store, model, valueBytes, random);
      assertThat(model.size() - before).as("entries in cycle %s", cycle).isGreaterThan(20);
      for (int restarts = random.nextInt(3); restarts > 0; restarts--) {
        if (random.nextBoolean()) {
          store.close();
        }
        capacity -= takenByOthers(Stores.directory(disk), options.reserveBytes(), random);
        disk = disk.crash(CrashPolicy.PROCESS_KILL, random);
        disk.setCapacity(capacity);
        store = BTreeStore.open(Stores.directory(disk), options);
        fill(store, model, valueBytes, random);
      }
      for (int turns = random.nextInt(4);
          turns > 0;
          turns--) { // The application keeps trying to write.
        delete(store, model, model.size() / 20, random);
        fill(store, model, valueBytes, random);
      }
      long fullBytes = store.stats().fileBytes();
      long bytesBefore = bytesOfValues(model);
      delete(store, model, model.size() * 2 / 3, random);
      store.compact();
      long deletedBytes = bytesBefore - bytesOfValues(model);
      assertThat(store.stats().fileBytes()).isLessThan(fullBytes - deletedBytes / 2);
      assertThat(Stores.content(store).equals(model)).isTrue();
      assertThat(store.verify().snapshotPages()).isZero();
    }
    Stores.put(store, 0, 100, "fits again");
    store.close();
  }

  private static long bytesOfValues(Map<Integer, String> model) {
    return model.values().stream().mapToLong(String::length).sum();
  }

  private static void fill(
      BTreeStore store, NavigableMap<Integer, String> model, int valueBytes, SeededRandom random) {
    boolean isAscending = random.nextBoolean();
    for (int rejections = 0; rejections < 10; ) {
      int key = isAscending && !model.isEmpty() ? model.lastKey() + 1 : random.nextInt(1 << 30);
      int count = 1 + random.nextInt(4);
      String value = "v".repeat(valueBytes);
      try {
        Stores.put(store, key, key + count, value);
        IntStream.range(key, key + count).forEach(each -> model.put(each, value));
      } catch (StorageException full) {
        rejections++;
      }
    }
  }

  /**
   * Another program may take the rest of the space, but not that of a reserve that the store has
   * released.
   */
  private static long takenByOthers(Path directory, long reserveBytes, SeededRandom random)
      throws IOException {
    Path reserve = directory.resolve("RESERVE");
    boolean isHeld = Files.exists(reserve) && Files.size(reserve) == reserveBytes;
    return isHeld && random.nextBoolean() ? Files.getFileStore(directory).getUsableSpace() : 0;
  }

  private static void delete(
      BTreeStore store, NavigableMap<Integer, String> model, int count, SeededRandom random) {
    List<Integer> keys = new ArrayList<>(model.keySet());

    if (random.nextBoolean()) {
      store.useTransaction(tx -> Stores.tree(tx).deleteRange(null, keys.get(count)));
    } else {
      Collections.shuffle(keys, new Random(random.nextLong()));
      for (int from = 0; from < count; from += 5) {
        List<Integer> batch = keys.subList(from, Math.min(count, from + 5));
        store.useTransaction(tx -> batch.forEach(Stores.tree(tx)::delete));
      }
    }
    keys.subList(0, count).forEach(model::remove);
  }

  /** Guards against this pitfall: deleting needs space on a full disk. */
  @ParameterizedTest
  @ValueSource(ints = {100_000, 133_000, 170_000})
  void fullDiskFailsTheCommitAndCanBeFreedThroughTheStore(int capacity) {
    CrashFileSystem disk = withCapacity(capacity);
    BTreeOptions options = Stores.tiny().reserveBytes(16 << 10).build();
    AtomicInteger rows = new AtomicInteger();
    try (BTreeStore store = BTreeStore.open(Stores.directory(disk), options)) {
      assertThatThrownBy(
              () -> {
                while (true) {
                  Stores.put(store, rows.get(), rows.get() + 5, "x".repeat(50));
                  rows.addAndGet(5);
                }
              })
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("If the disk is full");
    }

    try (BTreeStore store = BTreeStore.open(Stores.directory(disk), options)) {
      assertThat(Stores.content(store)).hasSize(rows.get());
      long fullBytes = store.stats().fileBytes();
      for (int key = 0; key < rows.get(); key++) {
        int deleted = key;
        if (key % 4 != 0) {
          store.useTransaction(tx -> Stores.tree(tx).delete(deleted));
        }
      }
      store.compact();

      assertThat(store.stats().fileBytes()).isLessThan(fullBytes * 2 / 3);
      Stores.put(store, -100, 0, "x".repeat(50));
      assertThat(store.verify().entries()).isEqualTo((rows.get() + 3) / 4 + 100);
    }
  }

  /** After a restart, the log needs enough room for more than a few deletions. */
  @Test
  void fullDiskCanBeFreedAfterARestartWithTheDefaultOptions() {
    Path directory = Stores.directory(withCapacity(8 << 20));
    AtomicInteger rows = new AtomicInteger();
    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThatThrownBy(
              () -> {
                while (true) {
                  Stores.put(store, rows.get(), rows.get() + 20, "x".repeat(500));
                  rows.addAndGet(20);
                }
              })
          .hasMessageContaining("If the disk is full");
    }

    try (BTreeStore store = BTreeStore.open(directory)) {
      IntStream.range(0, rows.get() / 2)
          .forEach(key -> store.useTransaction(tx -> Stores.tree(tx).delete(2 * key)));
      store.compact();
      Stores.put(store, 0, 1, "fits again");
      assertThat(store.verify().entries()).isEqualTo(rows.get() / 2 + 1);
    }
  }

  /** Returns a disk that rejects each write which would make its files exceed a size. */
  private static CrashFileSystem withCapacity(long bytes) {
    CrashFileSystem disk = CrashFileSystem.create();
    Map<String, Long> sizes = new HashMap<>();
    disk.inject(
        FileFault.noSpace(),
        operation -> {
          long size = sizes.getOrDefault(operation.path(), 0L);
          long growth = Math.max(0, operation.position() + operation.length() - size);
          switch (operation.kind()) {
            case WRITE -> {
              if (growth + sizes.values().stream().mapToLong(Long::longValue).sum() > bytes) {
                return true;
              }
              sizes.put(operation.path(), size + growth);
            }
            case TRUNCATE -> sizes.put(operation.path(), Math.min(size, operation.position()));
            case DELETE -> sizes.remove(operation.path());
            case RENAME -> {
              sizes.remove(operation.path());
              sizes.put(operation.target(), size);
            }
            default -> {}
          }
          return false;
        });
    return disk;
  }

  @Test
  void flippedBitInAnyByteGivesTheRightContentOrACorruptionException() throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeStore original = Stores.open(disk);
    Stores.put(original, 0, 60, "small value");
    Stores.put(original, 7, 8, "large".repeat(100));
    original.checkpoint();
    Stores.put(original, 50, 55, "only in the log");
    Map<Integer, String> withoutLast = Stores.content(original);
    Stores.put(original, 55, 56, "last");
    Map<Integer, String> expected = Stores.content(original);
    disk.sync();

    int flips = 0;
    int detected = 0;
    for (Path file : files(Stores.directory(disk))) {
      for (int at = 0; at < Files.size(file); at += Tier.select(29, 7, 1), flips++) {
        CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= (byte) (1 << at % 8);
        Files.write(image.getPath(file.toString()), bytes);
        try (BTreeStore store = Stores.open(image)) {
          // No log can tell corruption of its very last record from a torn write.
          assertThat(Stores.content(store))
              .as("byte %s of %s", at, file)
              .isIn(expected, file.toString().endsWith(".log") ? withoutLast : expected);
        } catch (CorruptionException e) {
          detected++;
        }
      }
    }
    System.out.println(flips + " flips, " + detected + " detected, the others harmless");
    assertThat(detected).isGreaterThan(flips / 20);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(path -> Files.isRegularFile(path) && !path.endsWith("LOCK")).toList();
    }
  }

  @Test
  void unfinishedBackupNeverOpensAsAnEmptyStore() {
    try (BTreeStore store = Stores.inMemory()) {
      Stores.put(store, 0, 20, "value");
      for (int failing = 1; ; failing++) {
        CrashFileSystem target = CrashFileSystem.create();
        List<CrashFileSystem> images = new ArrayList<>();
        target.onOperation(operation -> {
          if (operation.kind() == OperationKind.FORCE && operation.path().endsWith("unfinished")) {
            images.add(target.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)));
          }
        });
        target.injectAt(failing, FileFault.ioError(), operation -> true);
        try {
          store.backup(Stores.directory(target));
        } catch (StorageException e) {
          images.add(target.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1)));
        }
        for (CrashFileSystem image : images) {
          try (BTreeStore restored = Stores.open(image)) {
            assertThat(Stores.content(restored)).as("operation %s fails", failing).hasSize(20);
          } catch (StorageException e) {
            assertThat(e).hasMessageContaining("backup that has failed");
          }
        }
        if (target.operationCount() < failing) {
          return;
        }
      }
    }
  }
}
