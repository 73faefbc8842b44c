package io.ashlar.raft.engine;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots of this member's state, on request or when the {@link SnapshotSchedule} says so.
 *
 * <p>A failed snapshot is retried after the next interval. Once the log is full, there is one last
 * attempt. If that fails too, the member stops, so that its log stays bounded.
 *
 * <p>Confined to the event loop.
 */
final class SnapshotMaker {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotMaker.class);

  private final String name;
  private final Applier applier;
  private final Executor snapshotThread;
  private final Executor loop;
  private final SnapshotStore store;
  private final RandomGenerator random;
  private final SnapshotSchedule schedule;
  private final SnapshotCounters counters;
  private final Consumer<Snapshot> onMade;
  private final Consumer<Throwable> onFailure;
  private @Nullable CompletableFuture<Long> running;

  /** Whether the log was already full when the latest snapshot began. */
  private boolean isLastAttempt;

  /** Whether {@link #replaceSoon} has requested a snapshot that has not begun yet. */
  private boolean isUrgent;

  /** The failure for new requests once this member has stopped, otherwise null. */
  private @Nullable IllegalStateException stopCause;

  /**
   * Creates a maker.
   *
   * @param onMade is called in the event loop with a durable snapshot
   * @param onFailure stops the member
   */
  SnapshotMaker(
      String name,
      Applier applier,
      SnapshotThreads threads,
      SnapshotStore store,
      RandomGenerator random,
      SnapshotSchedule schedule,
      SnapshotCounters counters,
      Consumer<Snapshot> onMade,
      Consumer<Throwable> onFailure) {
    this.name = name;
    this.applier = applier;
    this.snapshotThread = threads.writer();
    this.loop = threads.loop();
    this.counters = counters;
    this.store = store;
    this.random = random;
    this.schedule = schedule;
    this.onMade = onMade;
    this.onFailure = onFailure;
  }

  /** Makes a snapshot if it is due. */
  void makeIfDue() {
    if (running == null && (schedule.isDue() || schedule.isFull())) {
      CompletableFuture<Long> _ = make();
    }
  }

  /** Called after the state machine was given further entries. */
  void onCommitted() {
    if (running == null && isUrgent) {
      isUrgent = false;
      CompletableFuture<Long> _ = make();
    }
    makeIfDue();
  }

  /** Starts a snapshot if the log is full, because no new entry will arrive to trigger one. */
  private void makeIfFull() {
    if (schedule.isFull()) {
      CompletableFuture<Long> _ = make();
    }
  }

  /**
   * Makes a snapshot after the next entry is committed, because a follower cannot catch up from the
   * current snapshot.
   */
  void replaceSoon() {
    isUrgent = true;
  }

  /**
   * Makes a snapshot, or waits for the one in progress.
   *
   * @return the last entry that it covers
   */
  CompletableFuture<Long> make() {
    CompletableFuture<Long> inProgress = running;
    if (stopCause != null) {
      return CompletableFuture.failedFuture(stopCause);
    } else if (inProgress != null) {
      return inProgress;
    }
    CompletableFuture<Long> next = new CompletableFuture<>();
    running = next;
    isLastAttempt = schedule.isFull();
    schedule.beginInterval();
    long id = random.nextLong() | 1; // never SnapshotFetch.NO_SNAPSHOT
    snapshotThread.execute(() -> {
      try {
        Path folder = store.begin();
        applier.snapshot((state, applied) -> begin(state, applied, folder, id));
      } catch (IOException | RuntimeException | Error e) {
        fail(e);
      }
    });
    return next;
  }

  /** Runs in the state machine thread. */
  private void begin(ReplicatedState state, SnapshotMark applied, Path folder, long id) {
    try {
      if (applied.index() == 0 || state.isAheadOf(applied.index())) {
        throw new IllegalStateException(
            "the member has not caught up with its state yet: its log is empty, or behind its state machine");
      }
      SnapshotTask task = state.snapshot(folder);
      snapshotThread.execute(() -> write(task, applied, folder, id));
    } catch (Throwable e) {
      snapshotThread.execute(() -> abandon(folder, e));
    }
  }

  private void write(SnapshotTask task, SnapshotMark applied, Path folder, long id) {
    try {
      task.write();
      Snapshot snapshot = store.complete(folder, id, applied.index(), applied.term());
      loop.execute(() -> {
        if (stopCause == null) {
          LOG.info(
              "{} has a snapshot up to entry {}, {} bytes",
              name,
              applied.index(),
              snapshot.length());
          onMade.accept(snapshot);
        }
      });
    } catch (Throwable e) {
      abandon(folder, e);
    }
  }

  private void abandon(Path folder, Throwable cause) {
    try {
      store.abandon(folder);
    } catch (IOException | RuntimeException e) {
      cause.addSuppressed(e);
    }
    fail(cause);
  }

  private void fail(Throwable cause) {
    loop.execute(() -> {
      if (stopCause != null) {
        return; // Closing the member has interrupted the snapshot.
      }
      counters.failed.increment();
      LOG.warn("{} could not make a snapshot, and will stop if its log fills up", name, cause);
      CompletableFuture<Long> failed = running;
      running = null;
      if (failed != null) {
        snapshotThread.execute(() -> failed.completeExceptionally(cause));
      }
      if (isLastAttempt && schedule.isFull()) {
        onFailure.accept(
            new StorageException(
                "snapshots keep failing, and the log is full: fix the cause, and restart", cause));
      } else {
        makeIfFull();
      }
    });
  }

  /** Stops taking snapshots, and fails the requests that wait for one. */
  void stop(String reason) {
    stopCause = new IllegalStateException(reason);
    if (running != null) {
      running.completeExceptionally(stopCause);
    }
  }

  /** Completes a snapshot once its index is durable in the log. */
  void onRecorded(Snapshot snapshot) {
    counters.made.increment();
    schedule.onSnapshot(snapshot.length(), snapshot.cost());
    CompletableFuture<Long> done = running;
    running = null;
    if (done != null) {
      snapshotThread.execute(() -> done.complete(snapshot.mark().index()));
    }
    makeIfFull();
  }
}
