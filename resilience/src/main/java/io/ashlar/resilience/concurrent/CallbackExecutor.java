package io.ashlar.resilience.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's callbacks, usually one after the other. If a callback blocks, another
 * thread takes over the queue, so one caller cannot stall the others. Thread-safe.
 *
 * <p>An event loop can {@link #add} all callbacks of an iteration, and then {@link #wake} a worker
 * once.
 */
public final class CallbackExecutor implements Executor {
  /** The usual interval at which the owner calls {@link #check}. */
  public static final long CHECK_MILLIS = 50;

  private static final int MAX_THREADS = 512;
  private static final int CALLBACKS_PER_BATCH = 64;

  /**
   * Marks a worker that was submitted but is not running yet. It is never replaced, however long it
   * takes to start.
   */
  private static final long STARTING = -1;

  private static final long NO_WORKER = 0;

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Executor threads;

  /** False for the application's executor, which runs one task at a time. */
  private final boolean isElastic;

  private final Runnable afterBatch;
  private final AtomicLong numbers = new AtomicLong();

  /**
   * The number of the worker that currently drains the queue, {@link #STARTING} or {@link
   * #NO_WORKER}. A worker ends when it finds that this is no longer its own number.
   */
  private final AtomicLong worker = new AtomicLong();

  /** The thread of the worker in charge while it runs a batch, or null. */
  private volatile @Nullable Thread thread;

  /** The head of the queue at the last check. Confined to the checking thread. */
  private @Nullable Runnable lastHead;

  /**
   * Creates an empty queue.
   *
   * @param given runs one task at a time; null for {@link #newThreads}
   */
  public CallbackExecutor(String name, @Nullable Executor given) {
    this(given != null ? given : newThreads(name + "-callbacks"), given == null, () -> {});
  }

  /**
   * Creates an empty queue whose owner handles the work of callbacks in batches.
   *
   * @param threads starts each task immediately, or rejects it
   * @param afterBatch is called by the worker after each batch of callbacks, including its last one
   */
  public CallbackExecutor(Executor threads, Runnable afterBatch) {
    this(threads, /* isElastic= */ true, afterBatch);
  }

  private CallbackExecutor(Executor threads, boolean isElastic, Runnable afterBatch) {
    this.threads = threads;
    this.isElastic = isElastic;
    this.afterBatch = afterBatch;
  }

  /**
   * Returns daemon threads for callbacks. They end when they are idle, so they need no shutdown.
   */
  public static Executor newThreads(String name) {
    return new ThreadPoolExecutor(
        0, MAX_THREADS, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.daemonFactory(name));
  }

  @Override
  public void execute(Runnable callback) {
    add(callback);
    wake();
  }

  /** Queues a callback, which may not run before the next {@link #wake}. */
  public void add(Runnable callback) {
    queue.add(callback);
  }

  /** Starts a worker if callbacks wait without one. */
  public void wake() {
    if (worker.get() == NO_WORKER
        && !queue.isEmpty()
        && worker.compareAndSet(NO_WORKER, STARTING)) {
      startWorker();
    }
  }

  /** Starts another worker if the queue has not moved since the last call. */
  @SuppressWarnings("ReferenceEquality")
  public void check() {
    Runnable head = queue.peek();
    if (head != null && head == lastHead) {
      replaceWorker();
    }
    lastHead = head;
  }

  /** Hands the queue to a thread that is not blocked. The owner calls this after its last check. */
  public void replaceWorker() {
    if (isElastic && worker.getAndSet(STARTING) != STARTING) {
      startWorker();
    }
  }

  private void startWorker() {
    try {
      threads.execute(this::drain);
    } catch (RejectedExecutionException e) {
      if (isElastic) {
        worker.set(NO_WORKER); // All threads are blocked. The next check tries again.
      } else {
        drain(); // The application has shut its executor down, and callers still wait.
      }
    }
  }

  private void drain() {
    long number = numbers.incrementAndGet();
    worker.set(number);
    while (worker.get() == number) {
      thread = Thread.currentThread();
      for (int left = CALLBACKS_PER_BATCH; left > 0 && worker.get() == number && tryRunNext(); ) {
        left--;
      }
      thread = null;
      afterBatch.run();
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
    if (isElastic) {
      // The thread is ours, so an interrupt was meant only for that callback.
      Thread.interrupted();
    }
    return true;
  }

  /** {@return whether the caller is a callback, so that {@code afterBatch} will follow} */
  public boolean isInCallback() {
    return Thread.currentThread().equals(thread);
  }

  /** {@return whether callbacks are queued, so that {@link #check} may be needed} */
  public boolean hasWaiting() {
    return !queue.isEmpty();
  }

  /** {@return whether no callback is queued, and no worker is in charge} */
  public boolean isIdle() {
    return worker.get() == NO_WORKER && queue.isEmpty();
  }
}
