package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a checkpoint does for the log, what it spares, and which damage an opening notices. */
@Timeout(120)
class CheckpointLogTest {
  private static final BTreeOptions BUFFERED =
      BTreeOptions.builder().durability(Durability.OS_BUFFERED).reserveBytes(0).build();

  private final CrashFileSystem disk = CrashFileSystem.create();

  private static BTreeStore openBuffered(CrashFileSystem disk) {
    return BTreeStore.open(Stores.directory(disk), BUFFERED);
  }

  private static void putDurably(BTreeStore store, int key) {
    store.useTransaction(tx -> {
      tx.setDurability(Durability.SYNC);
      Stores.tree(tx).put(key, "durable");
    });
  }

  private long fsyncsOfOpenPutAndClose(int key) {
    long before = disk.operationCount(OperationKind.FORCE);
    try (BTreeStore store = openBuffered(disk)) {
      Stores.handle(store).put(key, "value");
    }
    return disk.operationCount(OperationKind.FORCE) - before;
  }

  @Test
  void shortRunTakesFewFsyncs() {
    assertThat(fsyncsOfOpenPutAndClose(0)).as("with the creation").isLessThanOrEqualTo(16);
    assertThat(fsyncsOfOpenPutAndClose(1)).isLessThanOrEqualTo(8);
    assertThat(fsyncsOfOpenPutAndClose(2)).isLessThanOrEqualTo(8);
  }

  /** File systems make the names of new files durable long before their content. */
  @ParameterizedTest
  @EnumSource(CrashPolicy.class)
  void freshCopyOfAStoreSurvivesACrashAfterADurableCommit(CrashPolicy policy) throws IOException {
    try (BTreeStore original = Stores.open(disk)) {
      Stores.put(original, 0, 50, "copied");
    }
    Map<Path, byte[]> contents = new HashMap<>();
    try (Stream<Path> files = Files.walk(Stores.directory(disk))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Files.readAllBytes(file));
        Files.write(file, new byte[0]);
      }
    }
    disk.sync();
    for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }

    try (BTreeStore copy = Stores.open(disk)) {
      putDurably(copy, 50);

      assertThat(Stores.afterCrash(disk, policy)).hasSize(51);
    }
  }

  @Test
  void closingKeepsBufferedCommitsAlthoughASpareCannotBeDeleted() {
    try (BTreeStore store = openBuffered(disk)) {
      Stores.put(store, 0, 1, "before");
      store.checkpoint();
      Stores.put(store, 1, 2, "after");
      disk.inject(FileFault.ioError(), operation -> operation.kind() == OperationKind.DELETE);
    }

    assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)).containsOnlyKeys(0, 1);
  }

  @Test
  void nextFsyncRepeatsAFailedWriteOfTheDurablePosition() {
    fsyncsOfOpenPutAndClose(0);
    try (BTreeStore store = openBuffered(disk)) {
      disk.injectAt(
          1,
          FileFault.ioError(),
          operation ->
              operation.kind() == OperationKind.WRITE && operation.path().endsWith("pages"));

      putDurably(store, 1);
      putDurably(store, 2);

      assertLossOfTheLastSegmentIsNoticed(disk);
    }
  }

  @Test
  void checkpointFsyncsNoSegment() {
    List<String> forced = new ArrayList<>();
    try (BTreeStore store = openBuffered(disk)) {
      disk.onOperation(operation -> {
        if (operation.kind() == OperationKind.FORCE) {
          forced.add(operation.path());
        }
      });

      for (int i = 0; i < 3; i++) {
        Stores.put(store, 0, 100, "value " + i);
        store.checkpoint();
      }

      assertThat(forced).containsOnly("/store/pages", "/store/log");
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)).containsEntry(0, "value 2");
    }
  }

  @Test
  void smallSegmentGrowsByDoubling() throws IOException {
    List<Long> sizes = new ArrayList<>();
    try (BTreeStore store = openBuffered(disk)) {
      for (int key = 0; key < 100; key++) {
        Stores.handle(store).put(key, "v".repeat(500));
        sizes.add(Files.size(Stores.segments(disk).getLast()));
      }
    }

    assertThat(sizes.stream().distinct())
        .containsExactly(4_096L, 8_192L, 16_384L, 32_768L, 65_536L);
  }

  @Test
  void restartsWithoutAWriteLeaveNoFilesBehind() throws IOException {
    fsyncsOfOpenPutAndClose(0);
    CrashFileSystem current = disk;

    for (int restart = 0; restart < 24; restart++) {
      BTreeStore store = openBuffered(current);
      if (restart % 3 > 0) {
        store.close();
      }
      CrashPolicy policy = restart % 2 == 0 ? CrashPolicy.PROCESS_KILL : CrashPolicy.LOSE_UNSYNCED;
      current = current.crash(policy, new SplittableRandom(restart));

      assertThat(Stores.segments(current)).hasSizeLessThanOrEqualTo(2);
    }
  }

  /**
   * The segment that the meta page names has no durable content, so the next one takes its place.
   */
  @Test
  void commitsAfterAPowerLossThatHasEmptiedTheNamedSegmentSurviveTheNextOne() {
    BTreeStore first = openBuffered(disk);
    Stores.put(first, 0, 1, "checkpointed");
    first.checkpoint();
    CrashFileSystem image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(0));

    try (BTreeStore second = openBuffered(image)) {
      putDurably(second, 1);

      assertThat(Stores.afterCrash(image, CrashPolicy.LOSE_UNSYNCED)).containsOnlyKeys(0, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void durableCommitDuringACheckpointKeepsTheBufferedOnesBeforeIt(int hangingFsync) {
    duringCheckpoint(
        hangingFsync,
        hanging -> {
          for (CrashPolicy policy : CrashPolicy.values()) {
            assertThat(Stores.afterCrash(hanging, policy))
                .as("%s", policy)
                .containsOnlyKeys(0, 1, 2);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void lossOfASegmentThatWasForcedDuringACheckpointIsNoticed(int hangingFsync) {
    duringCheckpoint(hangingFsync, CheckpointLogTest::assertLossOfTheLastSegmentIsNoticed);
  }

  /**
   * Makes a buffered commit, lets a checkpoint hang in an fsync of the data file, and makes a
   * buffered and a durable commit meanwhile.
   */
  private static void duringCheckpoint(int hangingFsync, Consumer<CrashFileSystem> check) {
    CompletableFuture<Boolean> hangs = new CompletableFuture<>();
    CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();
    CrashFileSystem slow =
        CrashFileSystem.builder()
            .sleeper(nanos -> {
              hangs.complete(true);
              mayFinish.join();
            })
            .build();
    try (BTreeStore store = openBuffered(slow)) {
      Stores.put(store, 0, 1, "in the old segment");
      slow.injectAt(
          hangingFsync,
          FileFault.delay(Duration.ofSeconds(1)),
          OperationKind.FORCE.and(operation -> operation.path().endsWith("pages")));
      CompletableFuture<Void> checkpoint = Stores.inThread(store::checkpoint);
      try {
        hangs.join();
        Stores.put(store, 1, 2, "in the new segment");
        putDurably(store, 2);

        check.accept(slow);
      } finally {
        mayFinish.complete(true);
      }
      checkpoint.join();
      check.accept(slow);
    }
  }

  @Test
  void lossOfAForcedSegmentIsNoticedAfterAKill() {
    try (BTreeStore store = openBuffered(disk)) {
      putDurably(store, 0);
      assertLossOfTheLastSegmentIsNoticed(disk);
      store.checkpoint();
      putDurably(store, 1);
      assertLossOfTheLastSegmentIsNoticed(disk);
    }
    try (BTreeStore store = openBuffered(disk)) {
      putDurably(store, 2); // In a segment after the one that the meta page names.
      assertLossOfTheLastSegmentIsNoticed(disk);
    }
  }

  @Test
  void lossOfRecoveredCommitsIsNoticed() throws IOException {
    Stores.put(openBuffered(disk), 0, 1, "buffered, and made durable by the recovery");
    CrashFileSystem killed = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
    BTreeStore _ = openBuffered(killed);

    assertRefused(
        killed,
        segments -> {
          Files.delete(segments.getLast());
          truncate(segments.getFirst(), 50);
        });
  }

  @Test
  void lossOrTruncationOfTheSegmentIsNoticedAfterACleanClose() {
    fsyncsOfOpenPutAndClose(0);

    assertLossOfTheLastSegmentIsNoticed(disk);
    assertRefused(disk, segments -> truncate(segments.getLast(), 20));
  }

  @Test
  void truncationOfDurableCommitsIsNoticedIfTheCheckpointOfTheCloseHasFailed() {
    try (BTreeStore store = openBuffered(disk)) {
      putDurably(store, 0);
      disk.injectAt(
          1, FileFault.ioError(), OperationKind.FORCE.and(op -> op.path().endsWith("pages")));
    }

    assertRefused(disk, segments -> truncate(segments.getFirst(), 50));
  }

  private static void assertLossOfTheLastSegmentIsNoticed(CrashFileSystem disk) {
    assertRefused(disk, segments -> Files.delete(segments.getLast()));
    assertRefused(disk, segments -> truncate(segments.getLast(), 0));
  }

  private interface Damage {
    void apply(List<Path> segments) throws IOException;
  }

  private static void assertRefused(CrashFileSystem disk, Damage damage) {
    CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
    try {
      damage.apply(Stores.segments(image));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    for (boolean readOnly : new boolean[] {true, false, false}) {
      BTreeOptions options = Stores.tiny().readOnly(readOnly).build();
      assertThatThrownBy(() -> BTreeStore.open(Stores.directory(image), options))
          .isInstanceOf(CorruptionException.class);
    }
  }

  private static void truncate(Path file, int length) throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
  }
}
