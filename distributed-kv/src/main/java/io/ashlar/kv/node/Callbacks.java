package io.ashlar.kv.node;

import io.ashlar.resilience.concurrent.Threads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of asynchronous calls, away from the event loop. One thread does that for
 * all calls of an iteration. If a callback blocks it, another thread takes over the queue. A second
 * instance runs the functions of updates in the same way.
 */
final class Callbacks {
  private static final int MAX_THREADS = 512;
  private static final int CALLBACKS_PER_PAUSE = 64;
  private static final long IDLE_SECONDS = 5;

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Executor threads;

  /**
   * Marks a worker that was submitted but is not running yet. It is never replaced, however long it
   * takes to start.
   */
  private static final long STARTING = -1;

  private static final long NO_WORKER = 0;

  private final AtomicLong numbers = new AtomicLong();

  /**
   * The number of the worker that currently drains the queue, {@link #STARTING} or {@link
   * #NO_WORKER}. A worker ends when it finds that this is no longer its own number.
   */
  private final AtomicLong worker = new AtomicLong();

  /** The head of the queue at the last {@link #check}. Confined to the event loop. */
  private @Nullable Runnable lastHead;

  /** The thread of the worker in charge, or null. */
  private volatile @Nullable Thread thread;

  private final Runnable onPause;

  /**
   * Creates an empty queue.
   *
   * @param name the prefix of the threads' names
   * @param onPause is called by the worker after each series of callbacks, including the last one
   *     before the worker ends
   */
  Callbacks(String name, Machine machine, Runnable onPause) {
    this.onPause = onPause;
    Function<String, Executor> simulatedThreads = machine.threads();
    threads =
        simulatedThreads != null
            ? simulatedThreads.apply("callbacks")
            : new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Threads.daemonFactory(name));
  }

  void add(Runnable callback) {
    queue.add(callback);
  }

  /** Returns whether the caller is a callback, so that {@code onPause} will follow. */
  boolean isInCallback() {
    return Thread.currentThread().equals(thread);
  }

  boolean isIdle() {
    return worker.get() == NO_WORKER && queue.isEmpty();
  }

  /** Starts a worker if callbacks wait without one. */
  void wake() {
    if (worker.get() == NO_WORKER && !queue.isEmpty()) {
      replaceWorker();
    }
  }

  /** Starts another worker if the queue has not moved since the last check. */
  @SuppressWarnings("ReferenceEquality")
  void check() {
    Runnable head = queue.peek();
    if (head != null && head == lastHead && worker.get() != STARTING) {
      replaceWorker();
    }
    lastHead = head;
  }

  private void replaceWorker() {
    worker.set(STARTING);
    try {
      threads.execute(this::drain);
    } catch (RejectedExecutionException e) {
      worker.set(NO_WORKER); // All threads are blocked. The next check tries again.
    }
  }

  private void drain() {
    long number = numbers.incrementAndGet();
    worker.set(number);
    while (worker.get() == number) {
      thread = Thread.currentThread();
      for (int left = CALLBACKS_PER_PAUSE; left > 0 && worker.get() == number && tryRunNext(); ) {
        left--;
      }
      thread = null;
      onPause.run();
      // Check the queue again after resigning: a callback added in between has woken no worker.
      if (queue.isEmpty() && worker.compareAndSet(number, NO_WORKER) && !queue.isEmpty()) {
        worker.compareAndSet(NO_WORKER, number);
      }
    }
  }

  private boolean tryRunNext() {
    Runnable next = queue.poll();
    if (next == null) {
      return false;
    }
    next.run();
    Thread.interrupted(); // must not leak into the next callback
    return true;
  }

  /**
   * Hands the remaining callbacks to a thread that is not blocked, because no check will follow.
   */
  void close() {
    replaceWorker();
    if (threads instanceof ThreadPoolExecutor pool) {
      pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
  }
}
