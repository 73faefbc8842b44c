package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A token bucket or a leaky bucket as one long: the time at which it will be full again.
 *
 * <h2>The algorithm</h2>
 *
 * This is the generic cell rate algorithm (GCRA) in its virtual scheduling form (ITU-T I.371, annex
 * A; Turner 1986 for the leaky bucket that it restates). Each permit occupies a stretch of time as
 * long as the {@link EmissionInterval} of the rate; stretches follow each other without overlap.
 * The only state is the end of the last one, the <em>theoretical arrival time</em> (TAT) of the
 * next permit. A request at time t takes the stretch that begins at max(t, TAT), and conforms if
 * that stretch ends no later than t plus an allowance. Then the TAT moves to its end; otherwise the
 * request is too early by the difference. With the allowance of a burst of n permits, this is
 * exactly a token bucket of capacity n, without a timer that adds tokens.
 *
 * <p><b>The bound.</b> Each permit granted at g has its own stretch inside [g, g + allowance]. So
 * the permits granted in any interval of length W have disjoint stretches inside W + allowance, and
 * there are at most (W + allowance) / spacing of them.
 *
 * <p><b>Callers that waited.</b> Permits become free at certain times, but the threads that wait
 * for them wake up later. Their stretches begin where the last one ended, as if they had taken them
 * in time. The bound holds for the times at which permits became free.
 *
 * <h2>Long idle periods</h2>
 *
 * The TAT counts units as small as 2<sup>-30</sup> ns and wraps around. After a long idle period it
 * would seem to lie in the future. {@link #seen} prevents this: a time in nanoseconds that is never
 * later than the TAT. It is written after the TAT and read after it. If it is too old for
 * differences to be trusted, the TAT is first set to now, which grants nothing, and then {@code
 * seen}. If the clock moves backward, the time is clamped to {@code seen} by the same comparison.
 *
 * <h2>Changing the limit</h2>
 *
 * A new rate needs a different time unit, and therefore a new bucket. The old one is closed by the
 * same compare-and-set that requests use: its TAT moves so far away that nothing is granted any
 * more, and the value before is exactly what was taken. Threads that are rejected check whether the
 * bucket was closed and then use its successor.
 *
 * <p>Both fields are written by compare-and-set only.
 */
final class Bucket {
  private static final VarHandle TAT;
  private static final VarHandle SEEN;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      TAT = lookup.findVarHandle(Bucket.class, "tat", long.class);
      SEEN = lookup.findVarHandle(Bucket.class, "seen", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** The debt of a closed bucket: above every allowance, also when it is not trusted any more. */
  private static final long CLOSED = 4 * EmissionInterval.MAX_UNITS;

  private final BucketParameters terms;
  private final EmissionInterval spacing;
  private final long unitsPerNano;

  /** The nanoseconds over which differences in units are trusted. */
  private final long trustedNanos;

  private volatile long tat;
  private volatile long seen;

  /** Written before the TAT that belongs to it. */
  private volatile boolean closed;

  Bucket(BucketParameters terms, long debt, long nowNanos) {
    this.terms = terms;
    this.spacing = terms.spacing();
    this.unitsPerNano = spacing.unitsPerNano();
    this.trustedNanos = 2 * EmissionInterval.MAX_UNITS / unitsPerNano;
    this.tat = nowNanos * unitsPerNano + debt;
    this.seen = nowNanos;
  }

  BucketParameters terms() {
    return terms;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Acquires permits if they are free.
   *
   * @param cost their length in units
   * @param allowance how many units after now their stretch may end, at least {@code cost}
   * @param sinceNanos when the caller came: its stretch may begin as early, so a caller that wakes
   *     up late leaves no gap between the stretches
   * @return 0 if they were taken, otherwise the nanoseconds until they are free
   */
  long request(long cost, long allowance, long sinceNanos, long nowNanos) {
    while (true) {
      long last = tat;
      long then = seen;
      long now = notBefore(then, nowNanos);
      if (now - then > trustedNanos) {
        if (closed) {
          return Waits.NEVER;
        }
        wake(last, then, now);
        continue;
      }
      long waited = Math.min(Math.max(now - sinceNanos, 0), trustedNanos / 2);
      long end = Math.max(last - now * unitsPerNano, -waited * unitsPerNano) + cost;
      if (end > allowance) {
        return spacing.toNanos(end - allowance);
      }
      if (TAT.compareAndSet(this, last, now * unitsPerNano + end)) {
        if (now - then > trustedNanos / 4 && end >= 0) { // rarely, so that the field stays shared
          SEEN.compareAndSet(this, then, now);
        }
        return 0;
      }
    }
  }

  /** Returns the nanoseconds until the given units fit, or 0. */
  long estimate(long cost, long allowance, long nowNanos) {
    long end = debt(nowNanos) + cost;
    return end > allowance ? spacing.toNanos(end - allowance) : 0;
  }

  /** Returns the units that are taken and have not been refilled. */
  long debt(long nowNanos) {
    long last = tat;
    long then = seen;
    long now = notBefore(then, nowNanos);
    return now - then > trustedNanos ? 0 : Math.max(last - now * unitsPerNano, 0);
  }

  /** Returns permits, at most as many as are taken. Returns false if the bucket is closed. */
  boolean refund(long permits, long nowNanos) {
    while (!closed) {
      long last = tat;
      long debt = debt(nowNanos);
      long units = permits > debt / spacing.units() ? debt : permits * spacing.units();
      if (units == 0 || TAT.compareAndSet(this, last, last - units)) {
        return true;
      }
    }
    return false;
  }

  /** Closes this bucket and returns one with different parameters. One thread at a time. */
  Bucket followedBy(BucketParameters other, long nowNanos) {
    closed = true;
    while (true) {
      long last = tat;
      long now = notBefore(seen, nowNanos);
      long debt = debt(now);
      if (TAT.compareAndSet(this, last, now * unitsPerNano + CLOSED)) {
        return new Bucket(other, terms.debtFor(other, debt), now);
      }
    }
  }

  private static long notBefore(long then, long nowNanos) {
    return nowNanos - then < 0 ? then : nowNanos;
  }

  /** Resets a bucket to full after a very long idle period. */
  private void wake(long last, long then, long now) {
    if (TAT.compareAndSet(this, last, now * unitsPerNano)) {
      SEEN.compareAndSet(this, then, now);
    }
  }
}
