package io.ashlar.messaging.engine;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.FailureLog;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that repeats a step until it is stopped. A step that throws is retried with backoff. The
 * thread is not a daemon, so a service whose {@code main} returns keeps working.
 */
public final class Loop {
  private static final Logger LOG = LoggerFactory.getLogger(Loop.class);
  private static final Backoff BACKOFF =
      Backoff.equalJitter(Duration.ofMillis(50), Duration.ofSeconds(5));
  private static final Duration WAIT_AFTER_INTERRUPT = Duration.ofSeconds(5);

  private final Thread thread;
  private final FailureLog failureLog;
  private final Semaphore wakeUps = new Semaphore(0);
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The work of a loop. */
  public interface Step {
    /** Does some work, and returns the nanoseconds until the next call. */
    long run() throws Exception;

    /** Runs in the loop's thread after the last step. */
    default void finish() {}
  }

  public Loop(String name, Step step) {
    failureLog = new FailureLog(LOG, name, Failures::describe);
    thread = Threads.nonDaemon("ashlar " + name, () -> repeat(step));
  }

  public void start() {
    thread.start();
  }

  private void repeat(Step step) {
    while (!isStopped()) {
      try {
        long pause = step.run();
        failureLog.succeeded();
        if (pause > 0 && wakeUps.tryAcquire(pause, TimeUnit.NANOSECONDS)) {
          wakeUps.drainPermits();
        }
      } catch (Throwable e) {
        if (!isStopped()) {
          pause(backoffNanos(failureLog.failed(e)));
        }
      }
    }
    Thread.interrupted();
    step.finish();
  }

  /** Waits in the loop's thread. Unlike the pause between steps, this ignores {@link #wake}. */
  public void pause(long nanos) {
    try {
      stopped.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      // Either user code has left the interrupt flag set, which is harmless, or the shutdown has
      // timed out, which the loop sees when it calls isStopped.
    }
  }

  /** Ends the current or the next pause between steps. */
  public void wake() {
    if (wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  public boolean isStopped() {
    return stopped.getCount() == 0;
  }

  public FailureLog failureLog() {
    return failureLog;
  }

  /** Stops loops, waits for their current steps, and interrupts those that take too long. */
  public static void stop(List<Loop> loops, Duration maxWait) {
    stop(loops, maxWait, () -> {});
  }

  /**
   * Stops loops like {@link #stop(List, Duration)}, but aborts the running handlers before it
   * interrupts them, because an interrupted handler may return normally with half of its work done.
   */
  public static void stop(List<Loop> loops, Duration maxWait, Runnable abortHandlers) {
    for (Loop loop : loops) {
      loop.stopped.countDown();
      loop.wake();
    }
    if (!join(loops, maxWait)) {
      abortHandlers.run();
      loops.forEach(loop -> loop.thread.interrupt());
      if (!join(loops, WAIT_AFTER_INTERRUPT)) {
        LOG.warn(
            "{} ignores interrupts and keeps running",
            loops.stream()
                .filter(loop -> loop.thread.isAlive())
                .map(loop -> loop.thread.getName())
                .toList());
      }
    }
  }

  private static boolean join(List<Loop> loops, Duration maxWait) {
    Deadline deadline = Waits.after(maxWait);
    List<Thread> others =
        loops.stream()
            .map(loop -> loop.thread)
            .filter(t -> !t.equals(Thread.currentThread()))
            .toList();
    try {
      for (Thread other : others) {
        TimeUnit.NANOSECONDS.timedJoin(other, deadline.leftNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return others.stream().noneMatch(Thread::isAlive);
  }

  /** Returns the pause after a number of consecutive failures. */
  public static long backoffNanos(int failures) {
    return BACKOFF.nanos(failures, 0, ThreadLocalRandom.current());
  }
}
