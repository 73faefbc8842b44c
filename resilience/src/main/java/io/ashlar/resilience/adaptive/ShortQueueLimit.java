package io.ashlar.resilience.adaptive;

/**
 * Measures the capacity of the service, and keeps a short queue in front of it.
 *
 * <h2>The algorithm</h2>
 *
 * A busy service with c workers processes x = c / s calls a second if one call takes s. So it has c
 * = x * s workers, regardless of its queue length. If a call takes rtt in all, x * (rtt - s) of the
 * running calls are waiting (Little's law, twice). With both values known,
 *
 * <ul>
 *   <li>the limit follows the queue: up while fewer than five calls wait on average, down while
 *       more do;
 *   <li>it stays between one more than the number of workers, because an idle worker wastes
 *       capacity, and three times that number.
 * </ul>
 *
 * <p>The throughput is visible whenever the limit is reached. The latency without a queue is not:
 * the shortest latency belongs to an unusually fast call, and the mean includes the queue. So the
 * queue is drained every 30 seconds. For two windows, the limit is nine tenths of the workers; the
 * first window empties the queue, and the mean of the second is s. That costs one call in a
 * thousand. If x changes by half, the service has changed, and the queue is drained immediately.
 *
 * <p>Without draining, a limit that is too high raises s, which raises c, which raises the limit.
 * This drift affects every algorithm that uses the current latency as its baseline. With draining,
 * a c that is too large shrinks by a tenth each time, and the next drain follows soon. BBR
 * (Cardwell et al., ACM Queue 2016) probes the path of a network for the same reason.
 *
 * <p>If the demand is slightly above the capacity, a higher limit serves one or two calls in a
 * hundred more.
 */
final class ShortQueueLimit implements ConcurrencyLimit {
  private static final double FIRST_LIMIT = 20;
  private static final double QUEUE = 5;
  private static final double MAX_PER_WORKER = 3;

  /** Share of the workers that is used while the queue is drained. */
  private static final double DRAINED = 0.9;

  private static final int WINDOWS_OF_A_DRAIN = 2;
  private static final long BETWEEN_DRAINS_NANOS = 30_000_000_000L;
  private static final long BETWEEN_CHANGES_NANOS = 1_000_000_000L;

  /**
   * An estimate that moves by more than this factor is replaced. Smaller moves count as noise and
   * are smoothed.
   */
  private static final double CHANGED = 1.5;

  private static final double SMOOTHING = 0.3;

  /**
   * If a drain measures a service time below this fraction of the previous estimate, the next drain
   * follows soon.
   */
  private static final double SHORTER = 0.95;

  /** What is left of the limit after a window with too many drops. */
  private static final double BACKOFF = 0.8;

  /**
   * A smaller share of timeouts is the tail latency of a healthy service, which a lower limit would
   * not cure.
   */
  private static final double TOLERATED_DROPS = 0.05;

  private double limit = FIRST_LIMIT;

  /** How long a call takes that does not wait; 0 for not known. */
  private double serviceNanos;

  private double workers;

  /** Windows until the present drain is over; 0 if there is none. */
  private int draining;

  private long sinceDrainNanos;

  @Override
  public int limit() {
    return (int) Math.max(draining > 0 ? DRAINED * workers : limit, 1);
  }

  @Override
  public int update(WindowSample sample) {
    double before = limit;
    sinceDrainNanos += sample.durationNanos();
    if (serviceNanos == 0) {
      serviceNanos = sample.rttNanos();
      workers = Math.max(throughput(sample) * serviceNanos, 1);
      sinceDrainNanos = BETWEEN_DRAINS_NANOS;
    } else if (draining > 0) {
      draining--;
      if (draining == 0) {
        boolean isShorter = sample.rttNanos() < SHORTER * serviceNanos;
        learnService(sample);
        sinceDrainNanos = isShorter ? BETWEEN_DRAINS_NANOS - BETWEEN_CHANGES_NANOS : 0;
      }
    } else if (sample.maxInFlight() >= limit()) {
      if (callsUnderWay(sample) > limit / 2) {
        follow(sample);
      } else if (sample.rttNanos() < CHANGED * serviceNanos) {
        limit++; // A burst in light traffic has reached the limit, and the service has kept up.
      } else if (sinceDrainNanos > BETWEEN_DRAINS_NANOS) {
        // The service may have become slower for good. A drain would take minutes in this traffic.
        learnService(sample);
      }
    } else if (sample.maxInFlight() <= DRAINED * workers) {
      learnService(sample);
    }
    if (sample.dropsExceed(TOLERATED_DROPS)) {
      limit = Math.max(BACKOFF * Math.min(limit, before), 1);
    }
    return limit();
  }

  /** Returns the throughput in calls per nanosecond. */
  private static double throughput(WindowSample sample) {
    return (double) sample.count() / sample.durationNanos();
  }

  /**
   * Returns the mean number of calls in flight, by Little's law. A low value means that the limit
   * was reached only briefly, so the window's throughput underestimates the service's capacity.
   */
  private static double callsUnderWay(WindowSample sample) {
    return throughput(sample) * sample.rttNanos();
  }

  /** Updates the service time from a window in which no calls were queued. */
  private void learnService(WindowSample sample) {
    double seen = sample.rttNanos();
    serviceNanos = hasChanged(serviceNanos, seen) ? seen : smoothed(serviceNanos, seen);
    sinceDrainNanos = 0;
  }

  /** Adjusts the limit after a window in which it was reached. */
  private void follow(WindowSample sample) {
    double throughput = throughput(sample);
    double seen = Math.max(throughput * serviceNanos, 1);
    boolean changed = hasChanged(workers, seen) && sinceDrainNanos > BETWEEN_CHANGES_NANOS;
    workers = changed ? seen : smoothed(workers, seen);

    double waiting = throughput * Math.max(sample.rttNanos() - serviceNanos, 0);
    double missing = Math.min(QUEUE, workers + 1) - waiting;
    limit += SMOOTHING * Math.max(-limit / 4, Math.min(missing, limit / 2));
    limit = Math.max(workers + 1, Math.min(limit, MAX_PER_WORKER * workers));
    if (changed || sinceDrainNanos > BETWEEN_DRAINS_NANOS) {
      draining = WINDOWS_OF_A_DRAIN;
    }
  }

  private static boolean hasChanged(double known, double seen) {
    return seen > CHANGED * known || known > CHANGED * seen;
  }

  private static double smoothed(double known, double seen) {
    return known + SMOOTHING * (seen - known);
  }

  @Override
  public String toString() {
    return "ShortQueueLimit[limit="
        + limit()
        + ", workers="
        + Math.round(workers)
        + ", serviceNanos="
        + (long) serviceNanos
        + "]";
  }
}
