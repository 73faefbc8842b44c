package io.ashlar.kv.coordinator;

import io.ashlar.kv.version.Cell;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the functions of a batch of updates in order, each to the result of the one before. It is
 * created in the event loop, runs in a thread that may run the application's code, and then returns
 * to the event loop.
 *
 * <p>It may leave out the last updates of the batch, which then wait for the next write. That keeps
 * large results from filling the heap, and slow functions from using up the timeouts of all
 * updates.
 */
final class Evaluation implements Runnable {
  /** The results of one write may take this fraction of the memory budget. */
  private static final double MAX_MEMORY_FRACTION = 1.0 / 64;

  private static final long MAX_RESULT_BYTES = 1 << 24;

  /** The functions of one write may take this fraction of the timeout. */
  private static final double MAX_TIME_FRACTION = 0.25;

  /**
   * They may also take this fraction of the time until the earliest deadline. With less, hurried
   * updates would keep the batches so small that the patient ones pile up.
   */
  private static final double MAX_DEADLINE_FRACTION = 0.5;

  /**
   * The outcome of one function.
   *
   * @param valueBytes the size of its result, or 0 if it has deleted the key or thrown
   * @param thrown what it has thrown, or null
   */
  record Outcome(Update update, int valueBytes, @Nullable Throwable thrown) {}

  /** The live cell or the tombstone that the first function receives. */
  final Cell found;

  /** The outcomes of the functions that have run, in their order. */
  final List<Outcome> outcomes = new ArrayList<>();

  /** The last result, or null if no function has returned one. */
  @Nullable Cell result;

  /** Whether the key is never absent between the updates, so that it keeps its expiry. */
  boolean keepsExpiry = true;

  /** The size of the results before the last one, which their callers have yet to receive. */
  long earlierResultBytes;

  private final Coordinator coordinator;
  private final UpdateQueue queue;
  private final List<Update> updates;
  private final int typeVersion;

  /**
   * Creates an evaluation.
   *
   * @param typeVersion the version of the value's type that the functions write
   */
  Evaluation(
      Coordinator coordinator,
      UpdateQueue queue,
      List<Update> updates,
      Cell found,
      int typeVersion) {
    this.coordinator = coordinator;
    this.queue = queue;
    this.updates = List.copyOf(updates);
    this.found = found;
    this.typeVersion = typeVersion;
  }

  @Override
  public void run() {
    long maxBytes =
        Math.min(
            (long) (coordinator.admission.memoryLimit() * MAX_MEMORY_FRACTION), MAX_RESULT_BYTES);
    long maxNanos = (long) (coordinator.timeoutNanos() * MAX_TIME_FRACTION);
    long startNanos = coordinator.readTicker();
    for (Update update : updates) {
      long nanos = coordinator.readTicker();
      long bytes = earlierResultBytes + resultBytes();
      if (!outcomes.isEmpty() && (bytes > maxBytes || nanos - startNanos > maxNanos)) {
        break;
      } else if (!update.isAbandoned(nanos)) {
        outcomes.add(apply(update));
        // If this update expired before the write, all results would have to be discarded.
        long leftNanos = update.callerDeadlineNanos - startNanos;
        maxNanos = Math.min(maxNanos, (long) (leftNanos * MAX_DEADLINE_FRACTION));
      }
    }
    coordinator.execute(() -> queue.onEvaluated(this));
  }

  /**
   * Returns the memory to reserve for the current result. That is 0 for a small result, which
   * counts as part of the overhead that its update has already reserved.
   */
  private int resultBytes() {
    return result == null || result.length < Operation.OVERHEAD_BYTES ? 0 : result.length;
  }

  private Outcome apply(Update update) {
    Cell next;
    try {
      next = update.function.apply(result == null ? found : result);
      if (!keepsExpiry || found.expiresAt() == Cell.NEVER) {
        update.requireStatedExpiry(next);
      }
    } catch (Throwable thrown) { // It belongs to this update's caller, whatever it is.
      return new Outcome(update, /* valueBytes= */ 0, thrown);
    }
    earlierResultBytes += resultBytes();
    result = next.stamp(/* counter= */ 0, /* writer= */ 0, typeVersion);
    keepsExpiry &= !next.isTombstone();
    return new Outcome(update, next.isTombstone() ? 0 : next.length, /* thrown= */ null);
  }
}
