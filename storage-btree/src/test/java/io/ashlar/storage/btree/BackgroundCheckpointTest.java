package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("long")
class BackgroundCheckpointTest {
  private static final int LOG_BYTES = 4096;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  private static BTreeOptionsBuilder options() {
    return BTreeOptions.builder().logBytes(LOG_BYTES).reserveBytes(0);
  }

  private static void fillLog(BTreeStore store, int bytes) {
    while (store.stats().logBytes() < bytes) {
      Stores.put(store, 0, 1, "value");
    }
  }

  @Test
  void commitsContinueWhileACheckpointWaitsForTheDisk() {
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    CrashFileSystem slow =
        CrashFileSystem.builder()
            .sleeper(nanos -> {
              stalled.complete(null);
              mayFinish.join();
            })
            .build();
    try (BTreeStore store = BTreeStore.open(Stores.directory(slow), options().build())) {
      slow.injectAt(
          1,
          FileFault.delay(Duration.ofSeconds(1)),
          OperationKind.FORCE.and(operation -> operation.path().endsWith("pages")));
      fillLog(store, LOG_BYTES + 200);
      stalled.join();

      fillLog(store, LOG_BYTES * 7 / 4);
      assertThat(store.stats().checkpoints()).isEqualTo(1);

      mayFinish.complete(null);
      await().until(() -> store.stats().checkpoints() == 2);
    }
  }

  /**
   * A checkpoint in the background hangs in a write or an fsync. Commits continue up to the limit
   * of the log or of the memory, and no further. A commit that then waits for longer than {@code
   * maxWait} writes nothing.
   */
  @Tag("generated")
  @Seeds(value = 8, quick = 2)
  void commitsContinueUpToTheLimitsAndNoFurther(SeededRandom random) throws Exception {
    boolean isMemoryTheLimit = random.nextBoolean();
    Thread own = Thread.currentThread();
    Semaphore hanging = new Semaphore(0);
    Semaphore resumed = new Semaphore(0);
    CrashFileSystem slow =
        CrashFileSystem.builder()
            .sleeper(nanos -> {
              assertThat(Thread.currentThread()).as("the thread of a checkpoint").isNotSameAs(own);
              hanging.release();
              resumed.acquireUninterruptibly();
            })
            .build();
    Queue<Runnable> scheduled = new ConcurrentLinkedQueue<>();
    BTreeOptions options =
        options()
            .pageBytes(512)
            .logBytes(isMemoryTheLimit ? 1 << 30 : LOG_BYTES << random.nextInt(2))
            .memoryBytes(isMemoryTheLimit ? 128 << 10 : 1 << 20)
            .durability(random.nextBoolean() ? Durability.SYNC : Durability.OS_BUFFERED)
            .maxWait(Duration.ofMillis(50))
            .executor(scheduled::add)
            .build();
    try (BTreeStore store = BTreeStore.open(Stores.directory(slow), options)) {
      // The share of the limit: a checkpoint is due at 1/2 of that of the log, and at 2/3 of that
      // of the memory.
      DoubleSupplier load =
          () ->
              isMemoryTheLimit
                  ? store.stats().dirtyBytes() / (0.75 * options.memoryBytes())
                  : store.stats().logBytes() / (2.0 * options.logBytes());
      AtomicInteger commits = new AtomicInteger();
      Runnable commit =
          () -> {
            Stores.put(
                store, commits.get(), commits.get() + 1, "v".repeat(isMemoryTheLimit ? 230 : 100));
            commits.incrementAndGet();
          };
      for (int cycle = 0; cycle < 3; cycle++) {
        while (scheduled.isEmpty()) {
          assertThat(load.getAsDouble())
              .as("load without a checkpoint")
              .isLessThan(isMemoryTheLimit ? 0.72 : 0.55);
          commit.run();
        }
        // Later writes of the checkpoint would have relieved the memory.
        OperationKind kind =
            isMemoryTheLimit || random.nextBoolean() ? OperationKind.WRITE : OperationKind.FORCE;
        slow.injectAt(
            isMemoryTheLimit ? 1 : 1 + random.nextInt(3),
            FileFault.delay(Duration.ofSeconds(1)),
            kind.and(operation -> operation.path().endsWith("pages")));
        CompletableFuture<Void> checkpoint = Stores.inThread(scheduled.remove());
        FutureTask<Boolean> writer;
        try {
          assertThat(hanging.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
          Stores.inThread(
                  () -> {
                    while (load.getAsDouble() < 0.94) {
                      commit.run();
                    }
                  })
              .get(20, TimeUnit.SECONDS);
          writer =
              startUntil(
                  Thread.State.WAITING,
                  () -> {
                    while (!checkpoint.isDone()) {
                      assertThat(load.getAsDouble())
                          .as("load during a checkpoint")
                          .isLessThan(1.08);
                      commit.run();
                    }
                  });
          assertThat(Stores.content(store)).hasSize(commits.get());
          if (!isMemoryTheLimit) {
            assertThatThrownBy(() -> Stores.put(store, -1, 0, "late"))
                .hasMessageContaining("maxWait");
            assertThatThrownBy(store::close).hasMessageContaining("maxWait");
            assertThatThrownBy(() -> Stores.open(slow)).hasMessageContaining("is open in");
          }
        } finally {
          resumed.release();
        }
        writer.get(20, TimeUnit.SECONDS);
        checkpoint.get(20, TimeUnit.SECONDS);
        while (!scheduled.isEmpty()) {
          scheduled.remove().run();
        }
        assertThat(Stores.afterCrash(slow, CrashPolicy.PROCESS_KILL)).hasSize(commits.get());
        store.checkpoint();
      }
    }
  }

  private static FutureTask<Boolean> startUntil(Thread.State state, Runnable call) {
    FutureTask<Boolean> task = new FutureTask<>(call, true);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> task.isDone() || thread.getState() == state);
    return task;
  }

  /** Whoever has started the checkpoint, and whoever waits for it, every kind of commit ends. */
  @Tag("generated")
  @Seeds(3)
  void commitsContinueWhateverWaitsForACheckpoint(SeededRandom random) throws Exception {
    List<Consumer<BTreeStore>> calls =
        List.of(
            store -> Stores.put(store, 0, 1, "starts one in the background"),
            BTreeStore::checkpoint,
            BTreeStore::verify,
            BTreeStore::compact);
    for (Consumer<BTreeStore> first : calls) {
      for (Consumer<BTreeStore> second : calls) {
        commitDuringCheckpoint(first, second, random);
      }
    }
  }

  private static void commitDuringCheckpoint(
      Consumer<BTreeStore> first, Consumer<BTreeStore> second, SeededRandom random)
      throws Exception {
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    CrashFileSystem slow =
        CrashFileSystem.builder()
            .sleeper(nanos -> {
              stalled.complete(null);
              mayFinish.join();
            })
            .build();
    List<FutureTask<Boolean>> callers = new ArrayList<>();
    try (BTreeStore store = BTreeStore.open(Stores.directory(slow), options().build())) {
      fillLog(store, LOG_BYTES + 1);
      slow.injectAt(
          1 + random.nextInt(3),
          FileFault.delay(Duration.ofSeconds(1)),
          OperationKind.FORCE.and(operation -> operation.path().endsWith("pages")));
      try {
        callers.add(startUntilBlocked(() -> first.accept(store)));
        stalled.get(20, TimeUnit.SECONDS);
        callers.add(startUntilBlocked(() -> second.accept(store)));
        for (int conflicts = 0; conflicts <= 3; conflicts++) {
          int count = conflicts;
          String value = "value " + random.nextInt();
          startUntilBlocked(() -> updateAfterConflicts(store, count, () -> {}, value))
              .get(20, TimeUnit.SECONDS);
          assertThat(Stores.content(store)).containsEntry(1, value);
          assertThat(Stores.afterCrash(slow, CrashPolicy.LOSE_UNSYNCED)).containsEntry(1, value);
        }
        assertThat(store.stats().exclusiveRuns()).isEqualTo(1);
      } finally {
        mayFinish.complete(null);
      }
      for (FutureTask<Boolean> caller : callers) {
        caller.get(20, TimeUnit.SECONDS);
      }
      assertThat(store.verify().entries()).isEqualTo(2);
    }
  }

  @Test
  void commitThatHasWaitedForMaxWaitWritesNothing() {
    try (BTreeStore store =
        BTreeStore.open(Stores.directory(disk), options().maxWait(Duration.ofMillis(1)).build())) {
      Runnable rival =
          () ->
              assertThatThrownBy(
                      CompletableFuture.runAsync(() -> Stores.put(store, 2, 3, "late"))::join)
                  .hasCauseInstanceOf(StorageException.class)
                  .hasMessageContaining("maxWait");

      updateAfterConflicts(store, 3, rival, "alone");

      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)).containsOnlyKeys(1);
    }
  }

  /** After three conflicts, the last attempt runs alone. */
  private static void updateAfterConflicts(
      BTreeStore store, int conflicts, Runnable inLastAttempt, String value) {
    AtomicInteger attempts = new AtomicInteger();
    store.useTransaction(tx -> {
      Stores.tree(tx).getForUpdate(1);
      int attempt = attempts.incrementAndGet();
      if (attempt <= conflicts) {
        CompletableFuture.runAsync(() -> Stores.put(store, 1, 2, value + attempt)).join();
      } else {
        inLastAttempt.run();
      }
      Stores.tree(tx).put(1, value);
    });
  }

  private static FutureTask<Boolean> startUntilBlocked(Runnable call) {
    FutureTask<Boolean> task = new FutureTask<>(call, true);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> thread.getState() != Thread.State.RUNNABLE);
    return task;
  }

  @Test
  void logStaysBoundedIfTheExecutorRunsNothing() {
    Executor rejecting =
        task -> {
          throw new RejectedExecutionException();
        };
    for (Executor executor : List.of(tasks::add, rejecting)) {
      try (BTreeStore store =
          BTreeStore.open(Stores.directory(disk), options().executor(executor).build())) {
        for (int i = 0; i < 100; i++) {
          Stores.put(store, 0, 1, "x".repeat(200));
          assertThat(store.stats().logBytes()).isLessThan(2 * LOG_BYTES + 300);
        }
      }
    }

    long operations = disk.operationCount();
    assertThat(tasks).isNotEmpty();
    tasks.forEach(Runnable::run);
    assertThat(disk.operationCount())
        .as("a late task leaves a closed store alone")
        .isEqualTo(operations);
  }

  @Test
  void failedFsyncInTheBackgroundMakesTheStoreReadOnly() {
    try (BTreeStore store =
        BTreeStore.open(Stores.directory(disk), options().executor(tasks::add).build())) {
      fillLog(store, LOG_BYTES + 200);
      disk.injectAt(
          1,
          FileFault.ioError(),
          OperationKind.FORCE.and(operation -> operation.path().endsWith("pages")));

      tasks.remove().run();

      assertThatThrownBy(() -> Stores.put(store, 0, 1, "lost")).hasMessageContaining("reopen");
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)).containsEntry(0, "value");
    }
  }

  @Test
  void powerLossDuringCheckpointsKeepsEveryAcknowledgedCommit() {
    try (BTreeStore store =
        BTreeStore.open(
            Stores.directory(disk), options().pageBytes(256).memoryBytes(32 << 10).build())) {
      int commits = Tier.select(200, 600, 10_000);
      Stores.inParallel(
          3,
          thread -> {
            for (int i = 0; i < commits; i++) {
              int key = i * 37 % 200 * 3 + thread;
              Stores.put(store, key, key + 1, "commit " + i);
              if (i % 20 == 0) {
                assertThat(Stores.afterCrash(disk, CrashPolicy.TORN_SECTORS))
                    .containsEntry(key, "commit " + i);
              }
            }
          });
      assertThat(store.stats().checkpoints()).isGreaterThan(3);
      assertThat(store.verify().entries()).isEqualTo(600);
    }
  }
}
