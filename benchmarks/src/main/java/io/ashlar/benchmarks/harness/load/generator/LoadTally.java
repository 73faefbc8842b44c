package io.ashlar.benchmarks.harness.load.generator;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;

/**
 * The counts of one stage of a load. It records requests whose intended start is in the measuring
 * time. Only the generator's thread writes it; {@link #responses()} may be called by any thread.
 *
 * <p>All times are nanoseconds from the beginning of the stage.
 */
final class LoadTally {
  private static final long LOWEST_NANOS = 100;
  private static final long HIGHEST_NANOS = 3_600_000_000_000L;
  private static final int DIGITS = 3;

  private final long windowStart;
  private final long windowEnd;
  private final Histogram latency = histogram();
  private final Histogram service = histogram();
  private final Histogram lag = histogram();
  private final LongAdder responses = new LongAdder();
  private long intended;
  private long completedInWindow;
  private long errors;
  private long unanswered;

  LoadTally(LoadStage stage) {
    windowStart = stage.warmUpNanos();
    windowEnd = stage.endNanos();
  }

  /** Records by how much the generator sent a request later than it could have. */
  void lag(long intendedStart, long nanos) {
    if (counts(intendedStart)) {
      intended++;
      record(lag, nanos);
    }
  }

  /** Records a completed request. */
  void completed(long intendedStart, long sent, long now, boolean ok) {
    responses.increment();
    if (ok && counts(intendedStart) && counts(now)) {
      completedInWindow++;
    }
    if (counts(intendedStart)) {
      record(latency, now - intendedStart);
      record(service, now - sent);
      errors += ok ? 0 : 1;
    }
  }

  /** Records a request that was given up, whether or not it was sent. */
  void unanswered(long intendedStart, long now) {
    if (counts(intendedStart)) {
      unanswered++;
      record(latency, now - intendedStart);
    }
  }

  /** Returns the number of requests completed since the beginning, including the warm-up. */
  long responses() {
    return responses.sum();
  }

  /**
   * Returns the results.
   *
   * @param cpuNanosPerRequest CPU time of the server per request; NaN if it was not measured
   * @param cpuResolutionNanos smallest meaningful difference of that value
   */
  LoadResult result(double cpuNanosPerRequest, double cpuResolutionNanos) {
    double seconds = (windowEnd - windowStart) / 1e9;
    return new LoadResult(
        windowEnd - windowStart,
        Math.max(intended, latency.getTotalCount()) / seconds,
        completedInWindow / seconds,
        errors,
        unanswered,
        latency,
        service,
        lag,
        cpuNanosPerRequest,
        cpuResolutionNanos);
  }

  private boolean counts(long time) {
    return time >= windowStart && time < windowEnd;
  }

  private static void record(Histogram histogram, long nanos) {
    histogram.recordValue(Math.max(0, Math.min(nanos, HIGHEST_NANOS)));
  }

  private static Histogram histogram() {
    return new Histogram(LOWEST_NANOS, HIGHEST_NANOS, DIGITS);
  }
}
