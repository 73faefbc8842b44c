package io.ashlar.benchmarks.remote;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of asynchronous calls in flight. A call can start only when another has
 * ended, so the rate at which JMH starts calls is also the rate at which they complete.
 */
public final class CallWindow {
  private static final int TIME_LIMIT_SECONDS = 60;

  private final int size;
  private final Semaphore freeSlots;
  private volatile @Nullable Throwable failure;

  public CallWindow(int size) {
    this.size = size;
    this.freeSlots = new Semaphore(size);
  }

  /** Waits for a free slot and starts a call. Throws an exception if an earlier call has failed. */
  public void start(Supplier<? extends CompletionStage<?>> call) throws InterruptedException {
    acquire(1);
    // Without an explicit executor, Hazelcast would hand each callback to another thread.
    call.get().whenCompleteAsync((result, thrown) -> release(thrown), Runnable::run);
  }

  /** Waits for all calls in flight. Throws an exception if any call has failed. */
  public void drain() throws InterruptedException {
    acquire(size);
    freeSlots.release(size);
  }

  private void acquire(int slots) throws InterruptedException {
    if (!freeSlots.tryAcquire(slots, TIME_LIMIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("calls have not ended after " + TIME_LIMIT_SECONDS + " s");
    }
    if (failure != null) {
      freeSlots.release(slots);
      throw new IllegalStateException("a call has failed", failure);
    }
  }

  private void release(@Nullable Throwable thrown) {
    if (thrown != null) {
      failure = thrown;
    }
    freeSlots.release();
  }
}
