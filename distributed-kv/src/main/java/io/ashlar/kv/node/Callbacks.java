package io.ashlar.kv.node;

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
 * all calls of a turn. If a callback blocks it, another thread takes over the queue.
 */
final class Callbacks {
  private static final int MAX_THREADS = 512;
  private static final long IDLE_SECONDS = 5;

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Executor threads;

  /** The number of the worker that is in charge, or 0. A worker that was replaced ends. */
  private final AtomicLong worker = new AtomicLong();

  // The following are confined to the event loop.
  private long lastWorker;
  private @Nullable Runnable lastHead;

  Callbacks(String name, Machine machine) {
    Function<String, Executor> given = machine.threads();
    threads =
        given != null
            ? given.apply("callbacks")
            : new ThreadPoolExecutor(0, MAX_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(),
                work -> Machine.daemon(work, name + "-kv-callbacks"));
  }

  void add(Runnable callback) {
    queue.add(callback);
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Has the queue drained. */
  void wake() {
    if (worker.get() == 0 && !queue.isEmpty()) {
      replaceWorker();
    }
  }

  /** Starts another worker if the queue has not moved since the last check. */
  @SuppressWarnings("ReferenceEquality")
  void check() {
    Runnable head = queue.peek();
    if (head != null && head == lastHead) {
      replaceWorker();
    }
    lastHead = head;
  }

  private void replaceWorker() {
    long number = ++lastWorker;
    worker.set(number);
    try {
      threads.execute(() -> drain(number));
    } catch (RejectedExecutionException e) {
      worker.set(0); // All threads are blocked. The next check tries again.
    }
  }

  private void drain(long number) {
    while (worker.get() == number) {
      Runnable next = queue.poll();
      if (next != null) {
        next.run();
        boolean unused = Thread.interrupted(); // must not leak into the next callback
      } else if (worker.compareAndSet(number, 0) && !queue.isEmpty()) {
        worker.compareAndSet(0, number);
      }
    }
  }

  /** Hands each remaining callback to a thread, because no further check will follow. */
  void close() {
    replaceWorker();
    if (threads instanceof ThreadPoolExecutor pool) {
      pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
  }
}
