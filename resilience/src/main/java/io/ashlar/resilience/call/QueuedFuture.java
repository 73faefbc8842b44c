package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous call that waits for a permit. When it is admitted, the call starts
 * in the caller's context. When its caller leaves, it leaves the queue.
 *
 * @param <T> the type of the result
 */
public abstract class QueuedFuture<T extends @Nullable Object> extends GuardedFuture<T> {
  private enum Phase {
    WAITING,
    STARTED,
    LEFT
  }

  private final Call<? extends CompletionStage<T>, ?> call;
  private final CallContext context = new CallContext();
  private final @Nullable Attempt attempt = Attempt.startWaiting();
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
  private volatile @Nullable Future<?> timer;

  /** Creates a future of a call that waits from now on. */
  protected QueuedFuture(Call<? extends CompletionStage<T>, ?> call) {
    this.call = call;
  }

  /** Removes this future from its queue, if it is still there. */
  protected abstract void leaveQueue();

  /** Removes this future from its queue because it has waited too long. */
  protected void leaveQueueLate() {
    leaveQueue();
  }

  /** Releases the permit. */
  protected abstract void returnPermit();

  /** Returns a permit whose call was not made. */
  protected void returnUnused() {
    returnPermit();
  }

  /** Starts the call with a permit that was taken for it. */
  @SuppressWarnings("FutureReturnValueIgnored") // this
  public final void admit() {
    if (phase.compareAndSet(Phase.WAITING, Phase.STARTED)) {
      stopWaiting();
      follow(Calls.begin(() -> context.call(call)));
    } else {
      returnUnused(); // the caller left just now
    }
  }

  /** Rejects the call. */
  public final void reject(Throwable reason) {
    if (phase.compareAndSet(Phase.WAITING, Phase.LEFT)) {
      stopWaiting();
      deliver(null, reason, true);
    }
  }

  private void stopWaiting() {
    Attempt.stopWaiting(attempt);
    stopTimer();
  }

  /**
   * Rejects the call if it still waits when its time has expired.
   *
   * @param leftNanos returns the time that the call may still wait
   */
  public final QueuedFuture<T> rejectAfter(
      LongSupplier leftNanos,
      ScheduledExecutorService scheduler,
      Supplier<? extends Throwable> reason) {
    timer =
        scheduler.schedule(
            () -> expire(leftNanos, scheduler, reason),
            Math.max(leftNanos.getAsLong(), 0),
            TimeUnit.NANOSECONDS);
    if (phase.get() != Phase.WAITING) {
      stopTimer();
    }
    return this;
  }

  /** The scheduler may have another clock than the guard. */
  @SuppressWarnings("FutureReturnValueIgnored") // this
  private void expire(
      LongSupplier leftNanos,
      ScheduledExecutorService scheduler,
      Supplier<? extends Throwable> reason) {
    if (leftNanos.getAsLong() > 0) {
      rejectAfter(leftNanos, scheduler, reason);
    } else {
      leaveQueueLate();
      reject(reason.get());
    }
  }

  private void stopTimer() {
    Future<?> pending = timer;
    if (pending != null) {
      pending.cancel(false);
    }
  }

  @Override
  protected final void onEnd() {
    returnPermit();
  }

  @Override
  protected final void onUnwanted() {
    if (phase.get() == Phase.WAITING) {
      leaveQueue();
      reject(new CallAbandonedException("the caller left before the call began", null));
    }
    super.onUnwanted();
  }
}
