package io.ashlar.resilience.timeout;

import io.ashlar.resilience.call.CallbackFailures;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Blocking;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A blocking call in a worker thread. Its result is either taken by the caller or closed, exactly
 * once: by the worker if the task was cancelled first, and otherwise on behalf of the caller.
 *
 * @param <T> the type of the result
 */
final class WorkerTask<T extends @Nullable Object> extends FutureTask<T> {
  private final CallbackFailures failedCloses;

  /** Written by the worker before the task completes. */
  private @Nullable T result;

  /** Confined to the caller's thread. */
  private boolean isTaken;

  WorkerTask(CallbackFailures failedCloses, Callable<T> call) {
    super(call);
    this.failedCloses = failedCloses;
  }

  @Override
  protected void set(T value) {
    result = value;
    super.set(value);
  }

  @Override
  public void run() {
    super.run();
    if (isCancelled()) {
      Thread.interrupted(); // FutureTask guarantees that the interrupt has arrived by now.
      failedCloses.discard(result);
    }
  }

  /** Waits for the result, which then belongs to the caller. */
  T take(long nanos) throws InterruptedException, ExecutionException, TimeoutException {
    T value = Blocking.get(this, nanos);
    isTaken = true;
    return value;
  }

  /** Interrupts the call unless it has ended. The caller calls this once, when it leaves. */
  void abandon() {
    if (!cancel(true) && !isTaken && result instanceof AutoCloseable late) {
      // Closing may block, and the caller's time is up.
      SharedThreads.handOver(() -> failedCloses.discard(late), SharedThreads.WORKERS);
    }
  }
}
