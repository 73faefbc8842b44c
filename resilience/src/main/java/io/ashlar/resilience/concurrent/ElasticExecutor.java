package io.ashlar.resilience.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Runs handlers and callbacks, which may block, in virtual threads.
 *
 * <p><b>Batches.</b> Starting a thread costs more than a short handler. So a connection {@linkplain
 * #add adds} all calls that it has read and {@linkplain #dispatch dispatches} them once, and a
 * thread runs one task after the other until the queue is empty.
 *
 * <p><b>No task waits for another one.</b> While tasks are queued, one thread is always about to
 * poll the queue, because each thread starts another one before it runs a task. So short tasks
 * share a few threads, and each task that blocks gets its own. The owner must limit the number of
 * tasks.
 *
 * <p><b>Isolation.</b> Threads inherit no thread-locals. Each task begins without an interrupt,
 * with an empty MDC, and with the context class loader of the thread that created the executor.
 *
 * <p>Thread-safe.
 */
public final class ElasticExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ElasticExecutor.class);

  /** Virtual threads are not preempted, so one that always finds work must yield its carrier. */
  private static final int TASKS_PER_YIELD = 256;

  private final String name;
  private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();
  private final ThreadFactory threads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Set by the thread that starts another one, and cleared by that one before it polls. */
  private final AtomicBoolean isThreadComing = new AtomicBoolean();

  private volatile boolean closed;

  ElasticExecutor(String name, ThreadFactory threads) {
    this.name = name;
    this.threads = threads;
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
    try {
      threads.newThread(this::runTasks).start();
      return true;
    } catch (OutOfMemoryError noThread) {
      isThreadComing.set(false);
      return false;
    }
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
      if (++count % TASKS_PER_YIELD == 0) {
        Thread.yield();
      }
    }
  }

  /** Rejects further tasks. The threads end when the accepted ones have run. */
  @Override
  public void close() {
    closed = true;
  }
}
