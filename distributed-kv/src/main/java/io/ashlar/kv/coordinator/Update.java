package io.ashlar.kv.coordinator;

import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.version.Cell;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A call that replaces the value of a key with the result of a function. It sends nothing itself,
 * because its {@link UpdateQueue} reads and writes for all updates of the key.
 *
 * <p>Its future yields the exception that ended its function, or null if its result was written.
 */
public final class Update extends Operation<@Nullable Throwable> {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  /**
   * Stands for an unlimited time. It is far below {@code Long.MAX_VALUE}, so that the difference
   * between such a deadline and a ticker reading cannot overflow.
   */
  private static final long UNLIMITED_NANOS = Long.MAX_VALUE / 4;

  private final Updater updater;
  private final byte[] key;

  /**
   * Maps a live cell or a tombstone to a new cell without a tag. It runs the application's code.
   */
  final UnaryOperator<Cell> function;

  /** The end of the caller's {@link Deadline}. Unlike the timeout, it is never renewed. */
  final long callerDeadlineNanos;

  /** Counts the renewals of the timeout, so that a waiting thread can tell that they happen. */
  private final AtomicInteger renewals = new AtomicInteger();

  /** Completed by the event loop, and then replaced by the caller's thread. */
  private volatile CompletableFuture<Runnable> callerTask = new CompletableFuture<>();

  private volatile boolean isCancelled;

  // The following are confined to the event loop.

  /** Null before the call has begun and after it has ended. */
  @Nullable UpdateQueue queue;

  /** How many of its writes have lost to other writes. */
  int conflicts;

  /** When the first of those writes lost. */
  long firstConflictNanos;

  /** Whether an evaluation has ended before it reached this update, which indicates a backlog. */
  boolean wasPostponed;

  boolean hasJoinedABatch;
  private boolean hasBegun;

  Update(Updater updater, byte[] encodedKey, UnaryOperator<Cell> function) {
    super(updater.coordinator, updater.binding);
    this.updater = updater;
    this.key = encodedKey;
    this.function = function;
    Deadline deadline = Deadline.current();
    this.callerDeadlineNanos =
        coordinator.readTicker()
            + (deadline == null
                ? UNLIMITED_NANOS
                : Math.min(deadline.leftNanos(), UNLIMITED_NANOS));
  }

  // Called by any thread

  /** Waiting updates must not take the memory that their write and its proposer will need. */
  @Override
  @Nullable OverloadedException tryAcquire(long bytes) {
    return coordinator.admission.tryAcquireWithHeadroom(bytes);
  }

  /** Drops this call before its next write. A write that has begun continues. */
  public void cancel() {
    isCancelled = true;
  }

  /** Returns a future of the next task for the thread that waits for this call. */
  public CompletableFuture<Runnable> callerTask() {
    return callerTask;
  }

  /** Runs the task of {@link #callerTask}, which must be available. */
  public void runCallerTask() {
    Runnable task = callerTask.resultNow();
    callerTask = new CompletableFuture<>();
    task.run();
  }

  /** Returns a number that changes at least once in each timeout, while the event loop runs. */
  public int renewals() {
    return renewals.get();
  }

  /** Rejects a result that inherits no expiry, if the bucket demands one. */
  void requireStatedExpiry(Cell result) {
    TimeToLive.requireStated(updater.timeToLiveMillis, result, binding.bucket());
  }

  /** Returns whether the caller no longer waits, so that the function need not run. */
  boolean isAbandoned(long nanos) {
    return isCancelled || future.isDone() || nanos - callerDeadlineNanos >= 0;
  }

  // Called in the event loop

  @Override
  public OperationKind kind() {
    return OperationKind.WRITE;
  }

  @Override
  int size() {
    return key.length;
  }

  /** Joins the queue even before the bucket is defined, so that updates keep their order. */
  @Override
  void onRegistered() {
    updater.queueOf(key).add(this);
  }

  @Override
  void begin(Binding.Bound bound) {
    hasBegun = true;
  }

  @Override
  boolean hasBegun() {
    return hasBegun;
  }

  @Override
  void onResponse(Neighbor from, Message response) {}

  @Override
  void onDisconnected(Neighbor neighbor) {}

  @Override
  void tick(long now) {
    if (queue != null) {
      queue.tick(this);
    }
  }

  /** Starts a new timeout, within the caller's deadline. */
  void renewTimeout() {
    long now = coordinator.now;
    deadlineNanos = now + Math.min(callerDeadlineNanos - now, coordinator.timeoutNanos());
    renewals.incrementAndGet();
  }

  /** Leaves only the caller's deadline, until the next {@link #renewTimeout}. */
  void suspendTimeout() {
    deadlineNanos = callerDeadlineNanos;
  }

  boolean isCancelled() {
    return isCancelled;
  }

  /**
   * Ends the call without a failure of the store.
   *
   * @param thrown what the caller gets instead of its function's result, or null
   */
  void endWith(@Nullable Throwable thrown) {
    succeed(thrown);
  }

  boolean isOverdue() {
    return coordinator.now - deadlineNanos >= 0;
  }

  @Override
  boolean mayHaveWritten() {
    QuorumOperation<?> step = step();
    return step != null && step.mayHaveWritten();
  }

  private @Nullable QuorumOperation<?> step() {
    return queue == null ? null : queue.stepOf(this);
  }

  @Override
  void abort(String circumstance) {
    QuorumOperation<?> step = step();
    if (step != null && step.hasBegun()) {
      fail(step.failure(circumstance));
    } else if (coordinator.now - callerDeadlineNanos >= 0) {
      fail(new DeadlineExceededException(coordinator.name));
    } else {
      fail(overloaded("the other updates of its key did not finish" + circumstance));
    }
  }

  /** Returns the failure of an update that had no effect. */
  OverloadedException overloaded(String reason) {
    return new OverloadedException(
        coordinator.name,
        RETRY_AFTER,
        "a write to %s had no effect, because %s: retry later"
            .formatted(binding.request.name(), reason));
  }

  @Override
  void onEnded() {
    UpdateQueue last = queue;
    queue = null;
    if (last != null) {
      last.remove(this);
    }
  }
}
