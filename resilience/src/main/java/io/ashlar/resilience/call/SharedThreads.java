package io.ashlar.resilience.call;

import io.ashlar.resilience.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The default threads for guards without a custom executor or scheduler. They are daemon threads
 * that are created on demand and end after a minute without work. The common pool is not used,
 * because calls that fill it would delay timeouts.
 */
public final class SharedThreads {
  private static final long IDLE_SECONDS = 60;
  private static final ThreadFactory VIRTUAL = Threads.virtualFactory("ashlar-virtual-call");

  /** Runs calls that may take long or hang. */
  public static final ExecutorService WORKERS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          daemons("ashlar-call-"));

  /** Runs the call of a virtual thread in another virtual thread, and other calls in a worker. */
  public static final Executor LIKE_THE_CALLER =
      task -> {
        Thread caller = Thread.currentThread();
        if (caller.isVirtual()) {
          Thread thread = VIRTUAL.newThread(task);
          thread.setContextClassLoader(caller.getContextClassLoader());
          thread.start();
        } else {
          WORKERS.execute(task);
        }
      };

  /**
   * Schedules tasks in a thread that does nothing else; the tasks run in a worker. Code that
   * depends on a timeout may block, and must not delay other timeouts.
   */
  public static final ScheduledExecutorService TIMER = newTimer();

  private SharedThreads() {}

  /** Passes due tasks to the workers. */
  private static final class Timer extends ScheduledThreadPoolExecutor {
    private static final long PACE_MILLIS = 10;

    /**
     * Whether an empty task is due soon. The executor wakes its thread for each task that becomes
     * the first of its queue. Most timeouts are cancelled early, so without the empty task nearly
     * every call would pay for a wake-up.
     */
    private final AtomicBoolean isPaced = new AtomicBoolean();

    Timer() {
      super(1, daemons("ashlar-timer-"));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      if (!isPaced.get() && unit.toMillis(delay) > PACE_MILLIS && !isPaced.getAndSet(true)) {
        var _ = super.schedule(() -> isPaced.set(false), PACE_MILLIS, TimeUnit.MILLISECONDS);
      }
      return super.schedule(() -> handOver(task, WORKERS), delay, unit);
    }
  }

  /**
   * Submits a task, or runs it in the calling thread if the executor rejects it or cannot create a
   * thread.
   */
  public static void handOver(Runnable task, Executor workers) {
    try {
      workers.execute(task);
    } catch (RejectedExecutionException | OutOfMemoryError noThread) {
      task.run();
    }
  }

  private static ScheduledExecutorService newTimer() {
    Timer timer = new Timer();
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /**
   * Returns a factory of daemon threads. They inherit neither thread-locals nor the class loader of
   * the caller that happens to start them: both would belong to the wrong caller later.
   */
  public static ThreadFactory daemons(String prefix) {
    AtomicInteger number = new AtomicInteger();
    return body -> {
      Thread thread = Threads.daemon(prefix + number.incrementAndGet(), body);
      thread.setContextClassLoader(SharedThreads.class.getClassLoader());
      return thread;
    };
  }
}
