package io.ashlar.resilience.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's callbacks, usually one after the other. If a callback blocks, another
 * thread takes over the queue, so one caller cannot stall the others. Thread-safe.
 */
public final class CallbackExecutor implements Executor {
  /** The interval at which the owner calls {@link #check}. */
  public static final long CHECK_MILLIS = 50;

  private static final int MAX_THREADS = 256;

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Executor threads;
  private final boolean isElastic;

  /** Identifies the task that drains the queue, or null. */
  private final AtomicReference<@Nullable Object> worker = new AtomicReference<>();

  /** The head of the queue at the last check. Confined to the checking thread. */
  private @Nullable Runnable lastHead;

  /**
   * Creates an empty queue.
   *
   * @param given runs one task at a time; null for daemon threads that end when they are idle
   */
  public CallbackExecutor(String name, @Nullable Executor given) {
    isElastic = given == null;
    threads =
        given != null
            ? given
            : new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Threads.daemonFactory(name + "-callbacks"));
  }

  @Override
  public void execute(Runnable callback) {
    queue.add(callback);
    if (worker.get() == null) {
      Object token = new Object();
      if (worker.compareAndSet(null, token) && !tryStart(token) && !isElastic) {
        drain(token); // The application has shut its executor down, and callers still wait.
      }
    }
  }

  private boolean tryStart(Object token) {
    try {
      threads.execute(() -> drain(token));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void drain(Object token) {
    while (token.equals(worker.get())) {
      Runnable next = queue.poll();
      if (next != null) {
        next.run();
        if (isElastic) {
          // The thread is ours, so an interrupt was meant only for that callback.
          Thread.interrupted();
        }
      } else if (worker.compareAndSet(token, null) && !queue.isEmpty()) {
        worker.compareAndSet(null, token);
      }
    }
  }

  /** Starts another thread if the queue has not moved since the last call. */
  public void check() {
    Runnable head = queue.peek();
    if (isElastic && head != null && head.equals(lastHead)) {
      Object token = new Object();
      worker.set(token);
      tryStart(token); // If this fails, the next check tries again.
    }
    lastHead = head;
  }

  /** {@return whether callbacks are queued, so that {@link #check} may be needed} */
  public boolean hasWaiting() {
    return !queue.isEmpty();
  }
}
