package io.ashlar.resilience.concurrent;

import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * An executor for handlers and callbacks, which may block: virtual threads on JDK 21 and later, and
 * otherwise a pool that grows on demand.
 *
 * <p><b>Batches.</b> Waking a thread costs more than a short handler. So a connection {@linkplain
 * #add adds} all calls that it has read and {@linkplain #dispatch dispatches} them once, and a
 * thread runs one task after the other until the queue is empty.
 *
 * <p><b>No task waits for another one.</b> While tasks are queued, one thread is always about to
 * poll the queue, because each thread wakes or starts another one before it runs a task. So short
 * tasks share a few threads, and each task that blocks gets its own. The owner must limit the
 * number of tasks.
 *
 * <p><b>Isolation.</b> Threads inherit no thread-locals. Each task begins without an interrupt,
 * with an empty MDC, and with the context class loader of the thread that created the pool.
 *
 * <p>Thread-safe.
 */
public final class ElasticExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ElasticExecutor.class);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Virtual threads are not preempted, so one that always finds work must yield its carrier. */
  private static final int TASKS_PER_YIELD = 256;

  /** An idle platform thread. */
  private static final class IdleWorker {
    final Thread thread = Thread.currentThread();
    volatile boolean summoned;
  }

  private final String name;
  private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();
  private final @Nullable ThreadFactory virtualThreads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Set by the thread that summons another one, and cleared by that one before it polls. */
  private final AtomicBoolean isThreadComing = new AtomicBoolean();

  /** Platform threads, the latest first, so that those that are not needed time out. */
  private final Deque<IdleWorker> idle = new ConcurrentLinkedDeque<>();

  private final AtomicInteger started = new AtomicInteger();
  private volatile boolean closed;

  ElasticExecutor(String name, @Nullable ThreadFactory virtualThreads) {
    this.name = name;
    this.virtualThreads = virtualThreads;
  }

  /** Returns an executor whose threads have names that begin with the given one. */
  public static ElasticExecutor create(String name) {
    return new ElasticExecutor(name, Threads.virtualFactory(name + "-virtual"));
  }

  @Override
  public void execute(Runnable task) {
    add(task);
    if (!dispatch() && tasks.remove(task)) {
      throw new RejectedExecutionException("the JVM cannot start another thread");
    }
  }

  /** Queues a task, which may not run before the next {@link #dispatch}. */
  public void add(Runnable task) {
    if (closed) {
      throw new RejectedExecutionException(name + " is closed");
    }
    tasks.add(task);
  }

  /**
   * Ensures that a thread is on its way to the queued tasks. Returns false if none can be started;
   * the tasks then wait for the running threads or the next dispatch.
   */
  public boolean dispatch() {
    if (isThreadComing.get() || tasks.isEmpty() || !isThreadComing.compareAndSet(false, true)) {
      return true;
    }
    IdleWorker sleeper = idle.poll();
    if (sleeper != null) {
      sleeper.summoned = true;
      LockSupport.unpark(sleeper.thread);
      return true;
    }
    try {
      newThread().start();
      return true;
    } catch (OutOfMemoryError noThread) {
      isThreadComing.set(false);
      return false;
    }
  }

  private Thread newThread() {
    if (virtualThreads != null) {
      return virtualThreads.newThread(this::runTasks);
    }
    return Threads.daemon(name + "-" + started.incrementAndGet(), this::work);
  }

  private void work() {
    do {
      runTasks();
    } while (awaitSummons());
  }

  @SuppressWarnings("ThreadPriorityCheck") // see TASKS_PER_YIELD
  private void runTasks() {
    Thread thread = Thread.currentThread();
    isThreadComing.set(false);
    int count = 0;
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      dispatch();
      Thread.interrupted();
      thread.setContextClassLoader(application);
      try {
        task.run();
      } catch (Throwable e) {
        LOG.error("a task of {} failed", name, e);
      }
      MDC.clear();
      if (virtualThreads != null && ++count % TASKS_PER_YIELD == 0) {
        Thread.yield();
      }
    }
  }

  /** Returns whether the thread was summoned, as opposed to being idle for too long. */
  private boolean awaitSummons() {
    IdleWorker sleeper = new IdleWorker();
    idle.push(sleeper);
    long end = System.nanoTime() + IDLE_NANOS;
    while (!sleeper.summoned) {
      long left = end - System.nanoTime();
      if (closed || left <= 0) {
        return !idle.remove(sleeper);
      }
      Thread.interrupted(); // An earlier task may have left it behind.
      LockSupport.parkNanos(this, left);
    }
    return true;
  }

  /** Rejects further tasks. The threads end when the accepted ones have run. */
  @Override
  public void close() {
    closed = true;
    idle.forEach(sleeper -> LockSupport.unpark(sleeper.thread));
  }
}
