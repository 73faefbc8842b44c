package io.ashlar.storage.btree;

import static io.ashlar.storage.btree.Isolation.REPEATABLE_READ;
import static io.ashlar.storage.btree.Isolation.SERIALIZABLE;
import static io.ashlar.storage.btree.Stores.tree;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Known faults of transactional B+trees. */
@Timeout(120)
class StorePitfallsTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final BTreeStore store = Stores.open(disk);

  @AfterEach
  void close() {
    store.close();
  }

  /** Fails if MergingCursor records only up to its last key. */
  @Test
  void phantomAtTheOpenEndOfARangeConflicts() {
    Stores.put(store, 0, 3, "old");
    Transaction tx = store.begin(SERIALIZABLE);
    tree(tx).put(-1, "there are " + Stores.toMap(tree(tx)).size());

    Stores.put(store, 1_000, 1_001, "phantom");

    assertThatThrownBy(tx::commit)
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("tree t at key 0x800003e8");
  }

  @Test
  void keyBeyondAnUnfinishedScanDoesNotConflict() {
    Stores.put(store, 0, 3, "old");
    Transaction tx = store.begin(SERIALIZABLE);
    tree(tx).put(0, tree(tx).entries().iterator().next().getValue() + "!");

    Stores.put(store, 1, 3, "new");

    assertThat(tx.commit()).isEqualTo(3);
  }

  /** Fails if TransactionState.get records only keys that it has found. */
  @ParameterizedTest
  @EnumSource(names = {"REPEATABLE_READ", "SERIALIZABLE"})
  void updateThroughAMissingKeyIsNotLost(Isolation isolation) {
    Transaction tx = store.begin(isolation);
    tree(tx).put(1, tree(tx).getOrDefault(1, "") + "first");

    Stores.put(store, 1, 2, "second");

    assertThatThrownBy(tx::commit).isInstanceOf(ConflictException.class);
  }

  @Test
  void readsForUpdateAreValidatedAtRepeatableRead() {
    Transaction value = store.begin(REPEATABLE_READ);
    Transaction count = store.begin(REPEATABLE_READ);

    tree(value).put(8, "" + tree(value).getForUpdate(1));
    tree(count).put(9, "" + tree(count).countRangeForUpdate(0, 5));

    Stores.put(store, 1, 2, "new");

    assertThatThrownBy(value::commit).isInstanceOf(ConflictException.class);
    assertThatThrownBy(count::commit).isInstanceOf(ConflictException.class);
  }

  /** Guards against this pitfall: a cursor skips keys while its transaction writes. */
  @Test
  void cursorSeesTheWritesOfItsTransactionAndSkipsNothing() {
    Stores.put(store, 0, 100, "old");
    List<Integer> seen = new ArrayList<>();

    store.useTransaction(tx -> {
      for (Map.Entry<Integer, String> entry : tree(tx).entries(95, null)) {
        seen.add(entry.getKey());
        tree(tx).delete(entry.getKey());
        tree(tx).delete(97);
        tree(tx).put(0, "behind");
        if (entry.getKey() == 99) {
          tree(tx).put(200, "ahead");
        }
      }
    });

    assertThat(seen).containsExactly(95, 96, 98, 99, 200);
  }

  /** Fails if Checkpoints releases the durable version before it has written the next one. */
  @Test
  void pageOfTheOlderMetaPageIsNotReused() {
    Stores.put(store, 0, 100, "first");
    store.checkpoint();
    Stores.put(store, 0, 100, "second");
    Map<Integer, String> expected = Stores.content(store);
    List<Map<Integer, String>> recovered = new ArrayList<>();
    disk.onOperation(operation -> recovered.add(Stores.afterCrash(disk, CrashPolicy.PROCESS_KILL)));

    store.checkpoint();

    assertThat(recovered).containsOnly(expected);
  }

  /** Fails without the first fsync of PageFile.commit, or if the log is released before it. */
  @Test
  void metaPagesFollowTheirDataAndTheLogIsReleasedLast() {
    Stores.put(store, 0, 100, "value");
    StringBuilder order = new StringBuilder();
    disk.onOperation(operation -> {
      boolean isData = operation.path().endsWith("pages");
      switch (operation.kind()) {
        case WRITE -> order.append(!isData ? "" : operation.position() < 8192 ? "meta " : "page ");
        case FORCE -> order.append(isData ? "fsync " : "");
        case RENAME, DELETE -> order.append(operation.path().endsWith(".log") ? "release " : "");
        default -> {}
      }
    });

    store.checkpoint();

    assertThat(order.toString()).matches("(page )+fsync meta fsync meta fsync (release )+");
  }

  /** Guards against this pitfall: a long reader makes the file grow. */
  @Test
  void longReaderCostsOneOldVersionOfEachPage() {
    Stores.put(store, 0, 500, "version 000");
    int treePages = store.verify().treePages();

    try (Snapshot reader = store.snapshot()) {
      for (int version = 1; version <= 40; version++) {
        Stores.put(store, 0, 500, "version %03d".formatted(version));
      }

      assertThat(store.verify().snapshotPages()).isEqualTo(treePages);
      assertThat(store.stats().fileBytes() / 256).isLessThan(5L * treePages);
      assertThat(Stores.toMap(Stores.reader(reader)).values()).containsOnly("version 000");
    }
    assertThat(store.verify().snapshotPages()).isZero();
  }

  @Test
  void ascendingInsertsFillTheirLeavesEvenBeforeAnotherTree() {
    Stores.raw(store, "u").put(new byte[1], new byte[1]);
    IntStream.range(0, 300).forEach(key -> Stores.put(store, key, key + 1, "x".repeat(38)));

    assertThat(store.verify().treePages()).isLessThan(300 / 5 * 3 / 2);
  }

  /** Guards against this pitfall: a commit is visible before its fsync. */
  @Test
  void commitIsInvisibleUntilItsFsyncWhichWaitingCommitsShare() throws InterruptedException {
    CountDownLatch syncing = new CountDownLatch(1);
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    CrashFileSystem slow =
        CrashFileSystem.builder()
            .sleeper(nanos -> {
              syncing.countDown();
              mayFinish.join();
            })
            .build();
    try (BTreeStore stalled = Stores.open(slow)) {
      Stores.put(stalled, 0, 1, "one"); // The first commit also stores the note on the codecs.
      long before = stalled.stats().logBytes();
      Stores.put(stalled, 0, 1, "old");
      long oneCommit = stalled.stats().logBytes() - before;
      long forces = slow.operationCount(OperationKind.FORCE);
      slow.injectAt(1, FileFault.delay(Duration.ofSeconds(1)), OperationKind.FORCE);
      CompletableFuture<Void> first = Stores.inThread(() -> Stores.put(stalled, 0, 1, "new"));
      syncing.await();
      CompletableFuture<Void> others =
          Stores.inThread(() ->
              Stores.inParallel(
                  4,
                  i ->
                      stalled.useTransaction(tx -> {
                        tx.setDurability(i == 0 ? Durability.OS_BUFFERED : Durability.SYNC);
                        tree(tx).put(i + 1, "new");
                      })));
      while (stalled.stats().logBytes() < before + 6 * oneCommit) {
        LockSupport.parkNanos(1_000_000);
      }

      Map<Integer, String> duringFsync = Stores.content(stalled);
      mayFinish.complete(null);
      CompletableFuture.allOf(first, others).join();

      assertThat(duringFsync).isEqualTo(Map.of(0, "old"));
      assertThat(Stores.content(stalled).values()).hasSize(5).containsOnly("new");
      assertThat(slow.operationCount(OperationKind.FORCE) - forces).isLessThanOrEqualTo(2);
    }
  }

  /** Guards against this pitfall: a transaction conflicts indefinitely. */
  @Test
  void fourthAttemptRunsAloneAndCannotConflict() {
    AtomicInteger runs = new AtomicInteger();

    store.useTransaction(tx -> {
      tree(tx).put(2, tree(tx).getOrDefault(1, ""));
      if (runs.incrementAndGet() < 4) {
        Stores.inThread(() -> Stores.put(store, 1, 2, "rival " + runs)).join();
      }
    });

    assertThat(Stores.content(store)).containsEntry(2, "rival 3");
    assertThat(store.stats().conflicts()).isEqualTo(3);
    assertThat(store.stats().exclusiveRuns()).isEqualTo(1);
  }

  /** Guards against this pitfall: the store is closed during reads. */
  @Test
  void closeDuringReadsAndWritesThrowsOnlyIllegalStateException() throws InterruptedException {
    Stores.put(store, 0, 2_000, "value");
    CountDownLatch running = new CountDownLatch(3);
    CompletableFuture<Void> users =
        Stores.inThread(() ->
            Stores.inParallel(
                3,
                thread ->
                    assertThatThrownBy(
                            () -> {
                              while (true) {
                                running.countDown();
                                if (thread == 0) {
                                  Stores.put(store, 0, 10, "value");
                                } else {
                                  assertThat(Stores.content(store)).hasSize(2_000);
                                }
                              }
                            })
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("closed")));
    running.await();

    store.close();

    users.join();
  }

  /** Guards against this pitfall: a read error ends a scan silently. */
  @Test
  void failedMoveOfACursorIsNotMistakenForTheEnd() {
    Stores.put(store, 0, 2_000, "value");
    try (Snapshot snapshot = store.snapshot()) {
      Cursor<Integer, String> cursor = Stores.reader(snapshot).cursor(null, null);
      cursor.seekToFirst();
      disk.injectAt(1, FileFault.ioError(), OperationKind.READ);

      assertThatThrownBy(() -> Stream.generate(() -> cursor).forEach(Cursor::next))
          .isInstanceOf(StorageException.class);

      assertThatThrownBy(cursor::isValid).hasMessageContaining("seek again");
      cursor.seekToLast();
      cursor.next();
      assertThatThrownBy(cursor::key).isInstanceOf(NoSuchElementException.class);
    }
  }
}
