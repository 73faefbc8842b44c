package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.DeadlineExceededException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous call that waits for a permit. When it is admitted, the call starts
 * in its caller's context.
 *
 * @param <T> the type of the result
 */
public class QueuedFuture<T extends @Nullable Object> extends GuardFuture<T> {
  private final Call<? extends CompletionStage<T>, ?> call;
  private final CarriedContext caller = new CarriedContext(CallContext.current());
  private final AtomicBoolean isWaiting = new AtomicBoolean(true);
  private volatile @Nullable Future<?> timer;

  /** Creates the future of a call that waits from now on. */
  public QueuedFuture(Call<? extends CompletionStage<T>, ?> call) {
    this.call = TransactionFence.ofAsynchronousCaller().around(call);
    caller.context().beginWait();
  }

  /** Called if the caller leaves while the call waits. */
  protected void leaveQueue() {}

  /** Called by {@link #admit} if the call is not made after all. */
  protected void returnPermit() {}

  /** Starts the call with a permit that was acquired for it. */
  public final void admit() {
    if (!stopWaiting()) {
      returnPermit();
      return;
    }
    AtomicBoolean isMade = new AtomicBoolean();
    CompletionStage<T> stage =
        caller.begin(() -> {
          if (isUnwanted()) {
            throw callerLeft();
          }
          if (caller.context().hasExpired()) {
            throw new DeadlineExceededException("a queue");
          }
          isMade.set(true);
          return call.call();
        });
    if (!isMade.get()) {
      returnPermit();
    }
    var _ = follow(stage);
  }

  /** Rejects the call, unless it has begun. */
  public final void reject(Throwable reason) {
    if (stopWaiting()) {
      deliver(null, reason);
    }
  }

  /** Runs a task after a delay, unless the wait ends before. Without a timer, the call fails. */
  public final void schedule(Runnable task, long delayNanos, ScheduledExecutorService scheduler) {
    try {
      timer = scheduler.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RuntimeException noTimer) {
      leaveQueue();
      reject(noTimer);
    }
    if (!isWaiting.get()) {
      stopTimer();
    }
  }

  private boolean stopWaiting() {
    if (!isWaiting.getAndSet(false)) {
      return false;
    }
    caller.context().endWait();
    stopTimer();
    return true;
  }

  private void stopTimer() {
    Future<?> pending = timer;
    if (pending != null) {
      pending.cancel(false);
    }
  }

  @Override
  protected final void onUnwanted() {
    if (isWaiting.get()) {
      leaveQueue();
      reject(callerLeft());
    }
  }

  private static CallAbandonedException callerLeft() {
    return new CallAbandonedException("the caller gave up before the call began", null);
  }
}
