package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.page.PageCache;
import io.ashlar.storage.log.StorageException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when checkpoints run, and slows down commits that outrun them. Thread-safe.
 *
 * <p>The <em>backlog</em> measures how far checkpoints have fallen behind. It is 0 when half of the
 * memory is dirty or the log has reached {@code logBytes}, and 1 when three quarters of the memory
 * is dirty or the log is twice that size.
 *
 * <ul>
 *   <li>Above 0, a checkpoint starts in the background.
 *   <li>Between 0 and 1, each commit waits briefly for that checkpoint, and longer as the backlog
 *       grows. Many short delays take the place of one long stall.
 *   <li>At 1, the committer takes a checkpoint itself. This bounds the memory and the log even if
 *       the executor does nothing, and reports a persistent failure to a caller.
 * </ul>
 */
final class CheckpointScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointScheduler.class);
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A thread cannot be parked for less than about this time. */
  private static final long MIN_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

  /** A high power of the backlog keeps the delay negligible until the backlog approaches 1. */
  private static final int DELAY_EXPONENT = 6;

  private final BTreeOptions options;
  private final PageCache cache;
  private final RedoLog log;
  private final Checkpoints checkpoints;
  private final Consumer<BooleanSupplier> checkpointIf;

  /**
   * Set while a task is submitted or running. It stays set after a failure, until a committer's
   * checkpoint succeeds.
   */
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /**
   * Creates a scheduler.
   *
   * @param checkpointIf takes a checkpoint if a condition holds under the commit lock
   */
  CheckpointScheduler(
      BTreeOptions options,
      PageCache cache,
      RedoLog log,
      Checkpoints checkpoints,
      Consumer<BooleanSupplier> checkpointIf) {
    this.options = options;
    this.cache = cache;
    this.log = log;
    this.checkpoints = checkpoints;
    this.checkpointIf = checkpointIf;
  }

  /** Starts a checkpoint or waits for one, as the backlog requires. The caller holds no lock. */
  void beforeCommit() {
    double backlog = backlog();
    if (backlog >= 1) {
      checkpointHereIfOverdue();
    } else if (backlog > 0) {
      schedule();
      long delayNanos = (long) (MAX_DELAY_NANOS * Math.pow(backlog, DELAY_EXPONENT));
      if (delayNanos >= MIN_DELAY_NANOS) {
        checkpoints.awaitIdle(delayNanos);
      }
    }
  }

  /**
   * Takes a checkpoint in the calling thread if commits have outrun the checkpoints, and a
   * checkpoint is still due after the running one has ended. All commits wait meanwhile.
   */
  void checkpointHereIfOverdue() {
    if (backlog() >= 1) {
      checkpointIf.accept(() -> {
        checkpoints.awaitIdle();
        return isDue();
      });
      isScheduled.set(false);
    }
  }

  /**
   * Takes a checkpoint if a condition holds after the running one has ended. This method never
   * waits for the running checkpoint while it holds the commit lock, because that would stop all
   * commits.
   */
  void checkpointWhenIdle(BooleanSupplier isNeeded) {
    AtomicBoolean wasOvertaken = new AtomicBoolean();
    do {
      checkpoints.awaitIdle();
      checkpointIf.accept(() -> {
        wasOvertaken.set(checkpoints.isBusy());
        return !wasOvertaken.get() && isNeeded.getAsBoolean();
      });
    } while (wasOvertaken.get());
  }

  private boolean isDue() {
    return backlog() > 0;
  }

  private double backlog() {
    double dirtyQuarters = 4.0 * cache.dirtyBytes() / options.memoryBytes();
    double memoryBacklog = dirtyQuarters - 2;
    double logBacklog = (double) log.bytes() / options.logBytes() - 1;
    return Math.max(memoryBacklog, logBacklog);
  }

  private void schedule() {
    if (isScheduled.get() || !isScheduled.compareAndSet(false, true)) {
      return;
    }
    try {
      options.executor().execute(this::runInBackground);
    } catch (RejectedExecutionException e) {
      checkpointWhenIdle(this::isDue);
      isScheduled.set(false);
    }
  }

  private void runInBackground() {
    try {
      checkpoints.awaitIdle();
      log.prepare();
      checkpointWhenIdle(this::isDue);
      isScheduled.set(false);
    } catch (IllegalStateException closed) {
      LOG.debug("The store was closed before its checkpoint began", closed);
    } catch (StorageException e) {
      LOG.warn("A checkpoint of {} has failed; its commits remain in the log", options.name(), e);
    }
  }
}
