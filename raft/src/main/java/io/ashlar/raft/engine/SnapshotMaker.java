package io.ashlar.raft.engine;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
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
 * Takes snapshots of this member's state, on request or when the log exceeds its size limit.
 *
 * <p>Confined to the event loop.
 */
final class SnapshotMaker {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotMaker.class);

  /** The log never grows beyond so many times the configured size. It is also in memory. */
  private static final int MAX_GROWTH = 4;

  private final String name;
  private final Applier applier;
  private final Executor snapshotThread;
  private final Executor loop;
  private final SnapshotStore store;
  private final RandomGenerator random;
  private final long triggerBytes;
  private final Consumer<Snapshot> onMade;
  private @Nullable CompletableFuture<Long> running;
  private boolean supported = true;
  private boolean isUrgent;

  /** Why this member makes no snapshots any more. */
  private @Nullable IllegalStateException end;

  /** The size of the commands that were applied since the last snapshot began. */
  private long bytesSince;

  /** The size of the last snapshot. */
  private long lastBytes;

  /**
   * Creates a maker.
   *
   * @param snapshotThread runs one task at a time, and is the only one to use the store
   * @param triggerBytes after so many bytes of commands a snapshot is due
   * @param onMade is called in the event loop with a durable snapshot
   */
  SnapshotMaker(
      String name,
      Applier applier,
      Executor snapshotThread,
      Executor loop,
      SnapshotStore store,
      RandomGenerator random,
      long triggerBytes,
      Consumer<Snapshot> onMade) {
    this.name = name;
    this.applier = applier;
    this.snapshotThread = snapshotThread;
    this.loop = loop;
    this.store = store;
    this.random = random;
    this.triggerBytes = triggerBytes;
    this.onMade = onMade;
  }

  /**
   * Counts commands that are about to be applied, and makes a snapshot if it is due. A snapshot
   * larger than the log since the last one would cost more than it saves, so the log may grow to
   * the size of the last snapshot, but only within a limit.
   *
   * @param allowed false while a follower downloads the last one. That postpones a snapshot, but
   *     not beyond the limit
   */
  void count(long bytes, boolean allowed) {
    bytesSince += bytes;
    boolean isDue = allowed && bytesSince > Math.max(triggerBytes, lastBytes);
    if (supported
        && running == null
        && (isDue || isUrgent || bytesSince / MAX_GROWTH > triggerBytes)) {
      isUrgent = false;
      CompletableFuture<Long> unused = make();
    }
  }

  /** Makes a snapshot after the next entry, because the last one is corrupt. */
  void replaceSoon() {
    isUrgent = true;
  }

  /**
   * Makes a snapshot, or waits for the one in progress.
   *
   * @return the last entry that it covers
   */
  CompletableFuture<Long> make() {
    CompletableFuture<Long> present = running;
    if (end != null) {
      return CompletableFuture.failedFuture(end);
    } else if (present != null) {
      return present;
    }
    CompletableFuture<Long> next = new CompletableFuture<>();
    running = next;
    bytesSince = 0;
    long id = random.nextLong() | 1;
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

  /** Runs in the thread of the state machine. */
  private void begin(ReplicatedState state, SnapshotMark applied, Path folder, long id) {
    try {
      if (applied.index() == 0 || state.isAheadOf(applied.index())) {
        throw new IllegalStateException("the member has not caught up with its state yet");
      }
      SnapshotTask task = state.snapshot(folder);
      if (task == null) {
        loop.execute(() -> supported = false);
        throw new UnsupportedOperationException(
            state.machine().getClass().getName() + " has no snapshots");
      }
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
        if (end == null) {
          lastBytes = snapshot.length();
          LOG.info("{} has a snapshot up to entry {}, {} bytes", name, applied.index(), lastBytes);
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
      if (supported) {
        LOG.warn("{} could not make a snapshot", name, cause);
      }
      CompletableFuture<Long> failed = running;
      running = null;
      if (failed != null) {
        snapshotThread.execute(() -> failed.completeExceptionally(cause));
      }
    });
  }

  /** Makes no snapshots any more, and fails the requests that wait for one. */
  void end(String reason) {
    end = new IllegalStateException(reason);
    if (running != null) {
      running.completeExceptionally(end);
    }
  }

  /** Ends a snapshot that the log names durably. */
  void marked(long index) {
    CompletableFuture<Long> done = running;
    running = null;
    if (done != null) {
      snapshotThread.execute(() -> done.complete(index));
    }
  }
}
