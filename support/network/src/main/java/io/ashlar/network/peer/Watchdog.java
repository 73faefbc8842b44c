package io.ashlar.network.peer;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the two failures that an event loop cannot report itself: it is blocked, or it has ended.
 *
 * <p>A thread of its own gives the loop a task and counts the intervals until that has run. It does
 * not read a clock, so a suspended process does not look blocked. Thread-safe.
 */
final class Watchdog {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
  private static final int INTERVALS_PER_TIMEOUT = 4;
  private static final long MIN_TIMEOUT_MILLIS = 1_000;

  private final String name;
  private final ExecutorService loop;
  private final long timeoutMillis;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The thread of the loop, once it has run a task of this class. */
  private volatile @Nullable Thread loopThread;

  /** Set by the watchdog's thread, and cleared by the loop. */
  private volatile boolean probing;

  /** Written by the watchdog's thread. */
  private volatile boolean blocked;

  Watchdog(String name, ExecutorService loop, Duration timeout) {
    this.name = name;
    this.loop = loop;
    this.timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, timeout.toMillis());
  }

  /**
   * Starts the thread.
   *
   * @param onTerminated runs in that thread if the loop ends before {@link #stop}
   */
  void start(Runnable onTerminated) {
    probe();
    Thread thread = new Thread(null, () -> watch(onTerminated), name + "-watchdog", 0, false);
    thread.setDaemon(true);
    thread.start();
  }

  private void watch(Runnable onTerminated) {
    int waited = 0;
    while (pause()) {
      if (loop.isTerminated()) {
        onTerminated.run();
        return;
      } else if (!probing) {
        waited = 0;
        blocked = false;
        probe();
      } else if (++waited == INTERVALS_PER_TIMEOUT) {
        blocked = true;
        LOG.warn(
            "{}: the event loop has been blocked for {} ms, and serves no peer. Handlers and"
                + " callbacks must not block. Its stack:{}",
            name,
            timeoutMillis,
            stack());
      }
    }
  }

  /** Waits for an interval, and returns whether to continue. */
  private boolean pause() {
    try {
      return !stopped.await(timeoutMillis / INTERVALS_PER_TIMEOUT, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  private void probe() {
    probing = true;
    try {
      loop.execute(() -> {
        loopThread = Thread.currentThread();
        probing = false;
      });
    } catch (RejectedExecutionException e) {
      probing = false; // The loop is about to end.
    }
  }

  private String stack() {
    Thread thread = loopThread;
    return thread == null
        ? " unknown"
        : Arrays.stream(thread.getStackTrace())
            .map(frame -> "\n\tat " + frame)
            .collect(Collectors.joining());
  }

  /** Returns whether the loop has run no task for the timeout. */
  boolean isBlocked() {
    return blocked && probing;
  }

  void stop() {
    stopped.countDown();
  }
}
