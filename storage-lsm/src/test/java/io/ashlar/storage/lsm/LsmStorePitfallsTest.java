package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes that stores of this kind have made, each with the test that would have found it. */
@Tag("long")
class LsmStorePitfallsTest {
  private static final byte[] KEY = {1};
  private static final byte[] OLD = {10};
  private static final byte[] NEW = {20};

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/db");
  private long now = 1000;
  private LsmStore store = LsmStore.open(directory, small().build());

  private LsmOptionsBuilder small() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .levelRatio(3)
        .clock(() -> Instant.ofEpochMilli(now))
        .random(SeededRandom.of(disk.operationCount()))
        .executor(Runnable::run);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /**
   * LevelDB's issue 178: a manual compaction after deleting everything brought keys back. There it
   * took 1,100,000 of them, here only as many as make several levels.
   */
  @Test
  void aTombstoneIsNotDroppedAboveOlderData() {
    int keys = Tier.select(20_000, 20_000, 1_100_000);
    store.close();
    store =
        LsmStore.open(
            disk.getPath("/issue178"), small().memoryBytes(64L * keys).memTableBytes(keys).build());
    for (int i = 0; i < keys; i++) {
      store.put(key(i), new byte[20]);
    }
    for (int i = 0; i < keys; i++) {
      store.delete(key(i));
    }

    store.compactRange(key(0), key(keys / 2));

    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      assertThat(iterator.isValid()).isFalse();
    }
    store.compact();
    assertThat(store.stats().tableBytes()).as("nothing is left").isZero();
  }

  /** LevelDB's issue 200: after prev, next showed an entry that was written after the iterator. */
  @Test
  void reversingAnIteratorDoesNotExposeNewerVersions() {
    store.put(new byte[] {1}, OLD);
    store.put(new byte[] {2}, OLD);
    store.put(new byte[] {3}, OLD);
    try (LsmIterator iterator = store.iterator()) {
      iterator.seek(new byte[] {3});
      store.put(new byte[] {2}, NEW);
      store.put(new byte[] {2, 0}, NEW);

      iterator.prev();
      assertThat(iterator.key()).containsExactly(2);
      assertThat(iterator.value()).isEqualTo(OLD);
      iterator.next();
      assertThat(iterator.key()).containsExactly(3);
      iterator.prev();
      iterator.prev();
      assertThat(iterator.key()).containsExactly(1);
      iterator.next();
      assertThat(iterator.value()).isEqualTo(OLD);
    }
  }

  @Test
  void keysAreComparedUnsigned() {
    store.put(new byte[] {(byte) 0x80}, NEW);
    store.put(new byte[] {0x7F}, OLD);

    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      assertThat(iterator.key()).containsExactly(0x7F);
    }
  }

  @Test
  void aCallerMayChangeTheArraysAfterwards() {
    store.close();
    store = LsmStore.open(directory, small().executor(neverRun -> {}).build());
    byte[] key = {7};
    byte[] value = new byte[3000];
    store.put(key, value);

    key[0] = 9;
    value[0] = 9;
    store.put(key, value);

    assertThat(store.get(new byte[] {7})).isEqualTo(new byte[3000]);
  }

  @Test
  void aMergeOperatorMayReturnASharedArray() {
    byte[] shared = {1, 2, 3};
    store.close();
    MergeOperator constant =
        new MergeOperator() {
          @Override
          public String name() {
            return "constant.v1";
          }

          @Override
          public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
            return shared;
          }
        };
    store = LsmStore.open(disk.getPath("/merging"), small().mergeOperator(constant).build());
    store.put(new byte[] {1}, new byte[] {9, 9, 9});
    store.merge(new byte[] {2}, NEW);

    try (LsmIterator iterator = store.iterator()) {
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        assertThat(iterator.value()).hasSize(3);
      }
    }
    assertThat(shared).containsExactly(1, 2, 3);
  }

  @Test
  void anExpiredValueDoesNotResurrectThePreviousValue() {
    store.put(KEY, OLD);
    store.flush();
    store.write(new WriteBatch().put(KEY, NEW, Instant.ofEpochMilli(2000)));
    store.flush();
    assertThat(store.get(KEY)).isEqualTo(NEW);

    now = 2000;

    assertThat(store.get(KEY)).isNull();
    store.compact();
    assertThat(store.get(KEY)).isNull();
  }

  @Test
  void anExpiredValueStaysExpiredWhenTheClockGoesBack() {
    store.write(new WriteBatch().put(KEY, NEW, Instant.ofEpochMilli(2000)));
    now = 2000;
    assertThat(store.get(KEY)).isNull();

    now = 1000;

    assertThat(store.get(KEY)).isNull();
  }

  /**
   * A filter knows only of the keys in a table, not of what the table's deletions of ranges cover.
   */
  @Test
  void aRangeTombstoneAppliesEvenIfTheFilterExcludesTheKey() {
    store.put(KEY, OLD);
    store.compact();
    store.put(new byte[] {0}, NEW);
    store.deleteRange(new byte[] {1}, new byte[] {2});
    store.flush();

    assertThat(store.get(KEY)).isNull();
    assertThat(store.get(new byte[] {0})).isEqualTo(NEW);
  }

  @Test
  void memoryIsNotRecycledWhileAReaderUsesIt() {
    store.put(KEY, OLD);
    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      byte[] read =
          store.get(
              KEY,
              value -> {
                for (int i = 0; i < 2000; i++) { // Several memtables come and go.
                  store.put(key(i), new byte[100]);
                }
                byte[] copy = new byte[value.remaining()];
                value.get(copy);
                return copy;
              });

      assertThat(read).isEqualTo(OLD);
      assertThat(iterator.value()).isEqualTo(OLD);
    }
  }

  /** Fjall's lsm-tree, issue 180: a version was dropped that a snapshot taken meanwhile needed. */
  @Test
  void aSnapshotTakenWhileACompactionWaitsKeepsItsVersions() {
    Deque<Runnable> waiting = new ArrayDeque<>();
    store.close();
    store = LsmStore.open(directory, small().executor(waiting::add).build());
    store.put(KEY, OLD);
    for (int i = 0; i < 60; i++) {
      store.put(key(i), new byte[100]); // Freezes a memtable; its flush waits.
    }
    try (Snapshot snapshot = store.snapshot()) {
      store.put(KEY, NEW);
      for (int i = 0; i < 30; i++) {
        store.put(key(i), new byte[100]); // Both versions are flushed into one table.
      }
      while (!waiting.isEmpty()) {
        waiting.remove().run();
      }

      assertThat(snapshot.get(KEY)).isEqualTo(OLD);
      assertThat(store.get(KEY)).isEqualTo(NEW);
    }
  }

  /**
   * Basho's leveldb, issue 33: a compaction met a corrupted table and began again without end. So
   * does this test when corrupted tables are not busy; it fails if nothing is merged above them.
   */
  @Test
  void aCorruptedTableIsNotCompactedAgainAndAgain() throws IOException {
    store.close();
    LsmOptions options = small().compression(Compression.none()).compactionThreads(1).build();
    store = LsmStore.open(directory, options);
    int keys = 200;
    overwrite(keys, OLD);
    store.compact();
    store.close();
    List<Path> before = files(".sst").toList();
    Path corrupted = before.get(before.size() / 2);
    byte[] bytes = Files.readAllBytes(corrupted);
    bytes[60] ^= 1;
    Files.write(corrupted, bytes);
    store = LsmStore.open(directory, options);

    String name = corrupted.getFileName().toString();
    assertThatThrownBy(store::compact)
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining(name);
    long reads = disk.operationCount(OperationKind.READ);
    assertThatThrownBy(store::compact).isInstanceOf(CorruptionException.class);
    assertThat(disk.operationCount(OperationKind.READ)).as("not tried again").isEqualTo(reads);
    assertThat(store.stats().corruption()).singleElement().asString().contains(name);

    for (int i = 0; i < 40; i++) {
      overwrite(keys, NEW);
    }
    assertThat(files(".sst"))
        .contains(corrupted)
        .doesNotContainAnyElementsOf(others(before, corrupted));
    assertThat(store.stats().levels().get(0).tables()).isLessThan(10);
    for (int i = 0; i < keys; i++) {
      assertThat(store.get(key(i))).startsWith(NEW);
    }
  }

  private void overwrite(int keys, byte[] beginning) {
    for (int i = 0; i < keys; i++) {
      store.put(key(i), Arrays.copyOf(beginning, 100));
    }
    store.flush();
  }

  private static List<Path> others(List<Path> all, Path one) {
    return all.stream().filter(file -> !file.equals(one)).toList();
  }

  /**
   * Guards against this pitfall: the disk becomes full during a flush, and an incomplete file is
   * listed.
   */
  @Test
  void aFlushThatFindsNoSpaceLeavesNoTable() throws IOException {
    store.put(KEY, OLD);
    disk.inject(
        FileFault.noSpace(),
        operation -> operation.kind() == OperationKind.WRITE && operation.path().endsWith(".sst"));

    assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);
    assertThat(files(".sst")).isEmpty();
    assertThat(store.get(KEY)).isEqualTo(OLD);

    disk.clearFaults();
    store.close();
    store = LsmStore.open(directory, small().build());
    assertThat(store.get(KEY)).isEqualTo(OLD);
  }

  @Test
  void aCompactionThatFindsNoSpaceStopsNoWriter() {
    store.put(KEY, OLD);
    store.flush();
    disk.inject(
        FileFault.noSpace(),
        operation -> operation.kind() == OperationKind.WRITE && operation.path().endsWith(".sst"));

    assertThatThrownBy(store::compact)
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("cannot compact: ");

    store.put(KEY, NEW);
    disk.clearFaults();
    store.compact();
    assertThat(store.get(KEY)).isEqualTo(NEW);
    assertThat(store.stats().corruption()).isEmpty();
  }

  /** A bad sector in one table. */
  @Test
  void aTableThatCannotBeReadStopsNoWriter() {
    store.put(KEY, OLD);
    store.flush();
    disk.inject(
        FileFault.ioError(),
        operation -> operation.kind() == OperationKind.READ && operation.path().endsWith(".sst"));

    assertThatThrownBy(store::compact).isInstanceOf(CorruptionException.class);

    disk.clearFaults();
    assertThat(store.stats().corruption()).hasSize(1);
    store.put(KEY, NEW);
    store.flush();
    assertThat(store.get(KEY)).isEqualTo(NEW);
  }

  /** Queues are emptied from the front; RocksDB's issue 10300 tells of seeks 600 times slower. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSeekDoesNotWalkThroughDeletedKeysTwice(boolean flushed) {
    CountingOrder order = new CountingOrder();
    store.close();
    store =
        LsmStore.open(
            disk.getPath("/queue"),
            small().memoryBytes(16 << 20).memTableBytes(1 << 20).comparator(order).build());
    int keys = 5_000;
    for (int i = 0; i < keys; i++) {
      store.put(key(i), OLD);
    }
    for (int i = 0; i < keys / 2; i++) {
      store.delete(key(i));
    }
    if (flushed) {
      store.flush();
    }
    order.reset();

    assertThat(firstKey()).isEqualTo(key(keys / 2));
    assertThat(order.comparisons()).isGreaterThan(keys / 2);
    order.reset();
    assertThat(firstKey()).isEqualTo(key(keys / 2));
    assertThat(order.comparisons()).isLessThan(100);

    for (int i = keys / 2; i < keys - 1; i++) {
      store.delete(key(i));
      order.reset();
      assertThat(firstKey()).isEqualTo(key(i + 1));
      assertThat(order.comparisons()).as("after %d deletions", i).isLessThan(5_000);
    }
    store.put(key(1717), NEW);
    assertThat(firstKey()).as("a key written again is seen").isEqualTo(key(1717));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSeekDoesNotScanADeletedRangeIndefinitely(boolean isWritten) {
    CountingOrder order = new CountingOrder();
    Engine engine =
        new Engine(
            disk.getPath("/ranges"),
            small().memoryBytes(16 << 20).memTableBytes(1 << 20).comparator(order).build());
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < 5_000; i++) {
      batch.put(key(i), OLD);
    }
    engine.writeSide().write(batch, Buffered.WRITES);
    WriteBatch deletion = new WriteBatch().deleteRange(key(0), key(4_000));
    engine.writeSide().write(deletion, Buffered.WRITES);
    for (int i = 0; i < 150; i++) {
      seekToFirst(engine);
    }

    if (isWritten) {
      engine.writeSide().write(new WriteBatch().put(key(9_000), NEW), Buffered.WRITES);
    } else {
      engine.writeSide().runPeriodicCheck();
    }

    order.reset();
    seekToFirst(engine);
    assertThat(order.comparisons()).isLessThan(100);
    engine.close();
  }

  private static void seekToFirst(Engine engine) {
    try (LsmIterator iterator = engine.reads.iterator(ReadOptions.ofDefaults(), Reads.NOW)) {
      iterator.seekToFirst();
      assertThat(iterator.key()).isEqualTo(key(4_000));
    }
  }

  private byte[] firstKey() {
    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      return iterator.key();
    }
  }

  @Test
  void aBackupAndAnIteratorKeepTablesThatACompactionReplaces() {
    for (int i = 0; i < 300; i++) {
      store.put(key(i), new byte[100]);
    }
    store.flush();
    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToFirst();
      store.backup(disk.getPath("/copy"));
      store.compact();
      store.compact();

      int count = 0;
      for (; iterator.isValid(); iterator.next()) {
        count++;
      }
      assertThat(count).isEqualTo(300);
    }
    try (LsmStore copy = LsmStore.open(disk.getPath("/copy"), small().build())) {
      copy.verify();
      assertThat(copy.get(key(299))).hasSize(100);
      copy.put(KEY, NEW);
      copy.compact();
    }
    store.verify();
    assertThat(store.get(KEY)).isNull();
  }

  @Test
  void aFailedBackupLeavesNoFilesAndCanBeRetried() {
    store.put(KEY, OLD);
    store.flush();
    store.put(key(7), NEW);
    Path copy = disk.getPath("/copy");
    disk.inject(
        FileFault.noSpace(),
        operation ->
            operation.kind() == OperationKind.FORCE && operation.path().startsWith("/copy"));

    assertThatThrownBy(() -> store.backup(copy)).isInstanceOf(StorageException.class);
    disk.clearFaults();
    store.backup(copy);

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
    try (LsmStore survivor = LsmStore.open(after.getPath("/copy"), small().build())) {
      assertThat(survivor.get(KEY)).isEqualTo(OLD);
      assertThat(survivor.get(key(7))).isEqualTo(NEW);
    }
  }

  @Test
  void aSmallRangeIsCompactedWithoutTheRestOfTheStore() {
    store.close();
    store =
        LsmStore.open(
            disk.getPath("/range"),
            small().memTableBytes(8 << 10).compression(Compression.none()).build());
    SeededRandom random = SeededRandom.of(1);
    for (int i = 0; i < 20_000; i++) {
      store.put(key(random.nextInt(10_000)), new byte[50]);
    }
    long before = store.stats().tableBytesWritten();

    store.compactRange(key(5000), key(5001));

    long rewritten = store.stats().tableBytesWritten() - before;
    assertThat(rewritten).isLessThan(store.stats().tableBytes() / 2);
  }

  private Stream<Path> files(String ending) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(ending)).toList().stream();
    }
  }
}
