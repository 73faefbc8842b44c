package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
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
      assertThat(store.check().entries()).isEqualTo(600);
    }
  }
}
