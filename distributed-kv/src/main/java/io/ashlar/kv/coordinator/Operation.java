package io.ashlar.kv.coordinator;

import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.topology.BucketDefinition;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call. It is created by the caller's thread, and then confined to the event loop.
 *
 * @param <T> the type of its result
 */
public abstract class Operation<T extends @Nullable Object> implements Runnable {
  /** The estimated memory of a call, excluding its key and value. */
  static final int OVERHEAD_BYTES = 400;

  /** How the caller receives the result. */
  public enum Delivery {
    /** The future completes in a thread that may run the application's callbacks. */
    CALLBACK,

    /** A thread waits for the future, so the event loop can complete it. */
    AWAITED,

    /** The waiting thread also records the duration, so that its span can become an exemplar. */
    AWAITED_AND_TIMED
  }

  /**
   * A group of calls that share one operation. That operation has no caller of its own, and reports
   * its outcome to the group.
   */
  interface Sharers {
    /** Continues after the operation, and takes over its memory. */
    void onStepEnded(Operation<?> step, @Nullable Throwable failure);

    /** Returns the memory that the calls hold themselves. */
    long reservedBytes();
  }

  public final CompletableFuture<T> future = new CompletableFuture<>();
  public final Binding binding;

  final Coordinator coordinator;

  long startNanos;
  long deadlineNanos;

  /** Identifies the current round in messages. Its low bits are a slot of the coordinator. */
  long number;

  long reservedBytes;

  /** Whether this is a step of a {@link CompoundCall}. */
  boolean continuesCall;

  /** Whether an earlier step of its {@link CompoundCall} has waited for that call's turn. */
  boolean hasHadTurn;

  /** The memory that a response would have needed in all, if this failed for lack of it. */
  private long neededBytes;

  /** The part of the reserved memory that waits for a response. */
  private long spareBytes;

  /** Null if this operation has a caller of its own. */
  @Nullable Sharers sharedBy;

  private int maxTypeVersions = Integer.MAX_VALUE;
  private boolean isWithheld;
  private Delivery delivery = Delivery.CALLBACK;
  private boolean isDone;
  private @Nullable T result;
  private @Nullable Throwable failure;

  Operation(Coordinator coordinator, Binding binding) {
    this.coordinator = coordinator;
    this.binding = binding;
  }

  public abstract OperationKind kind();

  /** Returns the size of the key and value that it holds from the start. */
  abstract int size();

  /** Called once when the call reaches the event loop, possibly before its bucket is defined. */
  void onRegistered() {}

  /** Begins the call, or resumes it in a new epoch. */
  abstract void begin(Binding.Bound bound);

  /** Returns whether {@link #begin} was called. */
  abstract boolean hasBegun();

  abstract void onResponse(Neighbor from, Message response);

  abstract void onDisconnected(Neighbor neighbor);

  /** Sends the requests and retries that are due. */
  abstract void tick(long now);

  /**
   * Ends the call before it has a result.
   *
   * @param circumstance a phrase for the error message with a leading space, such as " within 2.0
   *     s", or an empty string
   */
  abstract void abort(String circumstance);

  /** Called once, after the call has ended. */
  void onEnded() {}

  /** Returns whether a request may have changed a replica. */
  boolean mayHaveWritten() {
    return false;
  }

  /** Returns whether the call would have an unknown outcome if a node closed now. */
  boolean dependsOn(Neighbor node) {
    return false;
  }

  /**
   * Acquires the call's share of the limits, or returns why it cannot. A blocking call does not
   * overtake those that wait for their turn.
   */
  public final @Nullable OverloadedException admit(long start, long deadline, Delivery delivery) {
    this.delivery = delivery;
    startNanos = start;
    deadlineNanos = deadline;
    reservedBytes = OVERHEAD_BYTES + spareBytes + size();
    Admission admission = coordinator.admission;
    return delivery != Delivery.CALLBACK && !hasHadTurn && admission.hasWaiting()
        ? admission.outOfTurn()
        : tryAcquire(reservedBytes);
  }

  /** Returns whether this has failed only because its response did not fit into the memory. */
  public final boolean lackedMemory() {
    return neededBytes > 0;
  }

  /** Makes this call acquire in advance the memory that an earlier attempt has lacked. */
  public final void repeat(Operation<?> earlier) {
    spareBytes = Math.max(0, earlier.neededBytes - OVERHEAD_BYTES - size());
  }

  /**
   * Makes a write end without effect if its bucket turns out to have more versions of its type than
   * the caller has considered.
   */
  public final Operation<T> withheldBeyond(int typeVersions) {
    maxTypeVersions = typeVersions;
    return this;
  }

  /** Returns whether a write has ended because of {@link #withheldBeyond}. */
  public final boolean isWithheld() {
    return isWithheld;
  }

  /** Ends the call and returns true if {@link #withheldBeyond} applies, and it is not too late. */
  final boolean tryWithhold(BucketDefinition bucket) {
    isWithheld = bucket.values().size() > maxTypeVersions && !mayHaveWritten();
    if (isWithheld) {
      succeed(null);
    }
    return isWithheld;
  }

  /** Queues a blocking call that {@link #admit} has rejected. */
  public final Admission.Turn enqueue() {
    return coordinator.admission.enqueue(
        reservedBytes, hasHadTurn, () -> tryAcquire(reservedBytes) == null);
  }

  @Nullable OverloadedException tryAcquire(long bytes) {
    return coordinator.admission.tryAcquire(bytes);
  }

  public final Delivery delivery() {
    return delivery;
  }

  /** Returns whether this belongs to a call that has begun, so that a closing store admits it. */
  public final boolean continuesCall() {
    return continuesCall;
  }

  /**
   * Reserves memory for a response. If the budget is exhausted, fails the call and returns false.
   * Small responses count as part of the call's overhead.
   */
  final boolean tryReserve(int bytes) {
    if (bytes < OVERHEAD_BYTES) {
      return true;
    } else if (bytes <= spareBytes) {
      spareBytes -= bytes;
      return true;
    }
    long held = reservedBytes + (sharedBy == null ? 0 : sharedBy.reservedBytes());
    OverloadedException rejection = coordinator.admission.tryGrow(held, bytes);
    if (rejection != null) {
      neededBytes = reservedBytes - spareBytes + bytes;
      fail(rejection);
      return false;
    }
    reservedBytes += bytes;
    return true;
  }

  final boolean isDone() {
    return isDone;
  }

  /** Returns the result of a call that has succeeded with one. */
  final T result() {
    return Objects.requireNonNull(result);
  }

  final void succeed(@Nullable T value) {
    result = value;
    end();
  }

  final void fail(Throwable cause) {
    failure = cause;
    end();
  }

  private void end() {
    if (!isDone) {
      isDone = true;
      coordinator.ended(this, failure);
      onEnded();
    }
  }

  /** Fails an admitted call that has not reached the coordinator. */
  public final void reject(Throwable cause) {
    failure = cause;
    run();
  }

  /** Frees the call's share of the limits, and completes its future. */
  @Override
  @SuppressWarnings("NullAway") // the result is null only if T allows that
  public final void run() {
    coordinator.admission.release(reservedBytes);
    if (failure == null) {
      future.complete(result);
    } else {
      future.completeExceptionally(failure);
    }
  }
}
