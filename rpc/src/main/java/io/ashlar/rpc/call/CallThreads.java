package io.ashlar.rpc.call;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The default threads for handlers and callbacks, which may block: a virtual thread for each task
 * on JDK 21 and later, and otherwise a pool that grows on demand.
 *
 * <p>No task waits for another one. While tasks are queued, one thread of the pool is always on its
 * way to them, and before that thread runs a task, it calls the next one. So short tasks share a
 * few threads, and each task that blocks gets its own. The server's limits on calls bound their
 * number.
 *
 * <p>A task sees nothing of other tasks: threads inherit no thread-locals, and each task begins
 * without an interrupt and with the context class loader of the thread that created the pool.
 *
 * <p>Thread-safe.
 */
public final class CallThreads implements Executor, AutoCloseable {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String name;
  private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();
  private final @Nullable ThreadFactory virtualThreads;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  /** The latest first, so that threads that are not needed time out. */
  private final Deque<Condition> idle = new ArrayDeque<>();

  private boolean isThreadComing;
  private int started;
  private volatile boolean closed;

  CallThreads(String name, @Nullable ThreadFactory virtualThreads) {
    this.name = name;
    this.virtualThreads = virtualThreads;
  }

  /** Returns an executor whose threads have names that begin with the given one. */
  public static CallThreads create(String name) {
    return new CallThreads(name, virtualThreads(name));
  }

  private static @Nullable ThreadFactory virtualThreads(String name) {
    try {
      Class<?> type = Class.forName("java.lang.Thread$Builder");
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      type.getMethod("inheritInheritableThreadLocals", boolean.class).invoke(builder, false);
      type.getMethod("name", String.class).invoke(builder, name + "-virtual");
      return (ThreadFactory) type.getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException absentOrPreview) {
      return null;
    }
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      throw new RejectedExecutionException(name + " is closed");
    }
    if (virtualThreads != null) {
      Thread thread = virtualThreads.newThread(task);
      thread.setContextClassLoader(application);
      thread.start();
      return;
    }
    lock.lock();
    try {
      if (!callThread()) {
        throw new RejectedExecutionException("the JVM cannot start another thread");
      }
      tasks.add(task);
    } finally {
      lock.unlock();
    }
  }

  /** Ensures that a thread is on its way. Returns false if none can be started. */
  private boolean callThread() {
    if (!isThreadComing && !idle.isEmpty()) {
      idle.pop().signal();
    } else if (!isThreadComing) {
      Thread thread = new Thread(null, this::work, name + "-" + ++started, 0, false);
      thread.setDaemon(true);
      try {
        thread.start();
      } catch (OutOfMemoryError noThread) {
        return false;
      }
    }
    isThreadComing = true;
    return true;
  }

  private void work() {
    Thread thread = Thread.currentThread();
    Condition called = lock.newCondition();
    for (Runnable task = take(called, true); task != null; task = take(called, false)) {
      boolean unused = Thread.interrupted();
      thread.setContextClassLoader(application);
      task.run();
    }
  }

  /** Returns the next task, or null if the thread should end. */
  private @Nullable Runnable take(Condition called, boolean isNew) {
    lock.lock();
    try {
      isThreadComing &= !isNew;
      while (tasks.isEmpty()) {
        if (closed || !awaitCall(called)) {
          return null;
        }
        isThreadComing = false;
      }
      Runnable task = tasks.remove();
      if (!tasks.isEmpty()) {
        boolean unused = callThread(); // Without one, the tasks wait for this thread.
      }
      return task;
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the thread was called, as opposed to being idle for too long. */
  private boolean awaitCall(Condition called) {
    idle.push(called);
    for (long left = IDLE_NANOS; left > 0 && !closed && idle.contains(called); ) {
      try {
        left = called.awaitNanos(left);
      } catch (InterruptedException e) {
        // An earlier task has left it behind.
      }
    }
    return !idle.remove(called);
  }

  /** Rejects further tasks. The threads end when the accepted ones have run. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      idle.forEach(Condition::signal);
    } finally {
      lock.unlock();
    }
  }
}
