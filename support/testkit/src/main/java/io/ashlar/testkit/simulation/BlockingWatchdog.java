package io.ashlar.testkit.simulation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects simulated tasks that block the real thread, for example in {@code Thread.sleep}, on a
 * lock or in {@code CompletableFuture.join}.
 *
 * <p>No virtual time can pass while the only thread waits, so such a task either leaks real time
 * into the run or never ends. A shared daemon thread samples each running simulation several times
 * per {@link Simulation.Builder#blockedAfter} interval. If a thread is waiting in every sample of
 * an interval, it is interrupted, and its run fails with the sampled stack trace. This catches both
 * a long wait and repeated short ones. A single short wait may go unseen. A thread that computes is
 * never interrupted, however long it takes.
 *
 * <p>A wait that ignores interrupts ({@code join}) cannot be ended from outside; the build then
 * hangs, and its log shows the stack trace.
 */
final class BlockingWatchdog {
  private static final System.Logger LOG = System.getLogger(BlockingWatchdog.class.getName());
  private static final int SAMPLES_PER_THRESHOLD = 8;
  private static final ScheduledThreadPoolExecutor SAMPLER = newSampler();

  private final Thread watched;
  private final long intervalNanos;

  /**
   * The periodic task that samples the watched thread, or null while that thread runs no events.
   */
  @GuardedBy("this")
  private @Nullable Future<?> sampling;

  @GuardedBy("this")
  private int consecutiveWaitingSamples;

  @GuardedBy("this")
  private @Nullable VirtualTimeLeakException detectedLeak;

  BlockingWatchdog(Thread watched, Duration threshold) {
    this.watched = watched;
    this.intervalNanos = Math.max(1_000_000, threshold.toNanos() / SAMPLES_PER_THRESHOLD);
  }

  private static ScheduledThreadPoolExecutor newSampler() {
    ScheduledThreadPoolExecutor sampler =
        new ScheduledThreadPoolExecutor(
            1,
            work -> {
              Thread thread = new Thread(work, "ashlar-simulation-watch");
              thread.setDaemon(true);
              return thread;
            });
    sampler.setRemoveOnCancelPolicy(true);
    return sampler;
  }

  /** Starts sampling. Called when the watched thread begins to run events. */
  synchronized void begin() {
    consecutiveWaitingSamples = 0;
    sampling =
        SAMPLER.scheduleWithFixedDelay(
            this::sample, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
  }

  /** Stops sampling, and returns and clears the leak that was detected since {@link #begin}. */
  synchronized @Nullable VirtualTimeLeakException end() {
    if (sampling != null) {
      sampling.cancel(false);
      sampling = null;
    }
    VirtualTimeLeakException found = detectedLeak;
    detectedLeak = null;
    if (found != null) {
      // The interrupt was ours; the caller must not see it.
      Thread.interrupted();
    }
    return found;
  }

  private synchronized void sample() {
    if (sampling == null || detectedLeak != null || !isWaiting(watched.getState())) {
      consecutiveWaitingSamples = 0;
    } else if (++consecutiveWaitingSamples >= SAMPLES_PER_THRESHOLD) {
      detectedLeak = VirtualTimeLeakException.waiting(watched);
      LOG.log(System.Logger.Level.WARNING, "a simulated task waits for real", detectedLeak);
      watched.interrupt();
    }
  }

  private static boolean isWaiting(Thread.State state) {
    return state == Thread.State.WAITING
        || state == Thread.State.TIMED_WAITING
        || state == Thread.State.BLOCKED;
  }
}
