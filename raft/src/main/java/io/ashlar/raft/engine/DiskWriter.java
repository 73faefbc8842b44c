package io.ashlar.raft.engine;

import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.storage.log.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the disk in a thread of its own, in order.
 *
 * <p>Changes that arrive during an fsync are queued, and the next fsync makes all of them durable
 * (group commit). A higher load therefore makes the batches larger, and no change waits for a
 * timer. The next fsync begins without a detour through the event loop, which may be busy with the
 * messages of the last one.
 *
 * <p>Confined to the event loop, except for {@link #writeAll}.
 */
final class DiskWriter {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWriter.class);

  private final MemberStorage storage;
  private final Executor thread;
  private final Executor loop;
  private final Runnable onDurable;
  private final Consumer<Throwable> onFailure;

  /** The changes that the disk thread has not taken yet. */
  private final Queue<Change> waiting = new ConcurrentLinkedQueue<>();

  /** The number of changes that are not durable yet. The disk thread runs until it reaches 0. */
  private final AtomicInteger pendingCount = new AtomicInteger();

  /** The number of changes whose callbacks have not run yet. */
  private int unreported;

  /**
   * Creates a writer.
   *
   * @param thread runs one task at a time
   * @param loop the event loop
   * @param onDurable is called in the event loop after the callbacks of each fsync
   * @param onFailure is called in the event loop if the disk fails. Nothing is written afterwards
   */
  DiskWriter(
      MemberStorage storage,
      Executor thread,
      Executor loop,
      Runnable onDurable,
      Consumer<Throwable> onFailure) {
    this.storage = storage;
    this.thread = thread;
    this.loop = loop;
    this.onDurable = onDurable;
    this.onFailure = onFailure;
  }

  /**
   * Adds a change.
   *
   * @param write writes the change to the storage, in the disk thread
   * @param durable is called in the event loop when this and all earlier changes are durable
   */
  void add(Consumer<MemberStorage> write, Runnable durable) {
    unreported++;
    waiting.add(new Change(write, durable));
    if (pendingCount.getAndIncrement() == 0) {
      thread.execute(this::writeAll);
    }
  }

  /** Calls back when all earlier changes are durable: immediately if none is in progress. */
  void afterEarlier(Runnable durable) {
    if (unreported > 0) {
      add(storage -> {}, durable);
    } else {
      durable.run();
    }
  }

  /** Returns the timing of the log's fsyncs. Called by any thread. */
  Timing fsyncTiming() {
    return storage.fsyncTiming();
  }

  /** Writes until no change is left. */
  private void writeAll() {
    int count = pendingCount.get();
    while (count > 0) {
      List<Change> batch = new ArrayList<>(count);
      try {
        while (batch.size() < count) {
          Change next = waiting.remove();
          next.write.accept(storage);
          batch.add(next);
        }
        storage.sync();
      } catch (RuntimeException | Error e) {
        // The state of the disk is unknown. The changes stay pending, which blocks all writes.
        loop.execute(() -> onFailure.accept(e));
        return;
      }
      loop.execute(() -> report(batch));
      count = pendingCount.addAndGet(-count);
    }
  }

  /**
   * Closes the storage after all changes.
   *
   * @return is completed when other processes can use the directory
   */
  CompletableFuture<Void> close() {
    CompletableFuture<Void> closing;
    try {
      closing = CompletableFuture.runAsync(storage::close, thread);
    } catch (RejectedExecutionException e) {
      // The application has shut down the executor that it supplied.
      closing = CompletableFuture.runAsync(storage::close, Runnable::run);
    }
    return closing.exceptionally(failure -> {
      LOG.warn("could not close the Raft log cleanly", failure);
      return null;
    });
  }

  private void report(List<Change> batch) {
    unreported -= batch.size();
    try {
      for (Change change : batch) {
        change.durable.run();
      }
    } catch (RuntimeException | Error e) {
      onFailure.accept(e);
    }
    onDurable.run();
  }

  private record Change(Consumer<MemberStorage> write, Runnable durable) {}
}
