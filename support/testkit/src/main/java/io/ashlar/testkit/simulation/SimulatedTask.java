package io.ashlar.testkit.simulation;

import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The future of a task given to a simulated executor.
 *
 * <p>Waiting for an unfinished task would block the simulation's only thread, so {@code get} throws
 * instead. An {@link AssertionError} or a {@link VirtualTimeLeakException} inside the task fails
 * the whole run, because a future that is never read must not swallow a test failure.
 */
final class SimulatedTask<V> extends FutureTask<V> implements RunnableScheduledFuture<V> {
  /** The period of a task that runs only once. */
  static final long ONCE = 0;

  private final SimulatedExecutor executor;

  /**
   * The time between runs, encoded as in {@code ScheduledThreadPoolExecutor}: positive for a fixed
   * rate, negated for a fixed delay, and {@link #ONCE} for a task that does not repeat.
   */
  private final long periodNanos;

  /** The time of the next run, on the node's own clock. */
  private long localDueNanos;

  /** The queued event for the next run. It is null while the task is running. */
  private @Nullable TimerEvent event;

  SimulatedTask(
      SimulatedExecutor executor, Callable<V> callable, long localDueNanos, long periodNanos) {
    super(callable);
    this.executor = executor;
    this.localDueNanos = localDueNanos;
    this.periodNanos = periodNanos;
  }

  void setEvent(TimerEvent newEvent) {
    event = newEvent;
  }

  @Override
  public boolean isPeriodic() {
    return periodNanos != ONCE;
  }

  @Override
  public void run() {
    event = null;
    if (!isPeriodic()) {
      super.run();
    } else if (runAndReset()) {
      // A fixed rate counts from the previous due time, even if this run was late because the node
      // was paused. A fixed delay counts from now; its period is negative, so we subtract it.
      localDueNanos =
          periodNanos > 0 ? localDueNanos + periodNanos : executor.localNow() - periodNanos;
      event = executor.scheduleNextRun(this, localDueNanos);
      if (event == null && executor.isShutdown()) {
        cancel(false);
      }
    }
  }

  @Override
  protected void setException(Throwable failure) {
    super.setException(failure);
    if (failure instanceof AssertionError || failure instanceof VirtualTimeLeakException) {
      executor.fail(failure);
    } else {
      executor.traceStoredFailure(failure);
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    // No other task runs while this is called, so there is no thread to interrupt.
    boolean cancelled = super.cancel(false);
    if (cancelled && event != null) {
      executor.cancel(event);
    }
    return cancelled;
  }

  @Override
  public V get() throws InterruptedException, ExecutionException {
    requireDone();
    return super.get();
  }

  @Override
  public V get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
    requireDone();
    return super.get();
  }

  private void requireDone() {
    if (!isDone()) {
      throw VirtualTimeLeakException.blocking("Future.get on a task that has not run");
    }
  }

  @Override
  public long getDelay(TimeUnit unit) {
    return unit.convert(localDueNanos - executor.localNow(), TimeUnit.NANOSECONDS);
  }

  @Override
  public int compareTo(Delayed other) {
    return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
  }
}
