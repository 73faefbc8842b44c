package io.ashlar.storage.lsm.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Provides the time that determines whether values have expired, and tolerates a system clock that
 * is temporarily wrong.
 *
 * <p><b>Small steps backwards</b> of up to a minute are ignored: this clock stands still instead. A
 * value that has once expired therefore stays expired, whether or not a compaction has dropped it
 * in the meantime. If the system clock goes back further, the earlier time was probably wrong, and
 * is forgotten. Otherwise one wrong reading would make all new values expire immediately.
 *
 * <p><b>Steps forwards</b> take effect immediately for reads, which a correction can undo. Dropping
 * data cannot be undone. {@link #confirmedMillis} therefore accepts a step only after it has lasted
 * for ten minutes.
 *
 * <p><b>A reader may judge values by an earlier time</b>, so that a scan sees one moment. An
 * iterator retains its tables, and needs nothing else. A scan that opens a new iterator for each
 * page must {@link #hold} its time, so that no compaction drops what it still sees.
 *
 * <p>Thread-safe.
 */
public final class ExpiryClock {
  private static final long SMALL_STEP_MILLIS = 60_000;
  public static final long CONFIRMATION_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final InstantSource source;
  private final LongSupplier nanoTime;

  /** The latest time returned so far, or since the last large step backwards. */
  private final AtomicLong latestMillis = new AtomicLong(Long.MIN_VALUE);

  /** The last confirmed time, and when it was read. */
  @GuardedBy("this")
  private long confirmedMillis;

  @GuardedBy("this")
  private long confirmedNanos;

  /**
   * Whether the system clock has made a step forwards that is not confirmed yet, and since when.
   */
  @GuardedBy("this")
  private boolean isAhead;

  @GuardedBy("this")
  private long aheadSinceNanos;

  /** The time that each holder needs. */
  @GuardedBy("this")
  private final Map<Object, Long> holds = new HashMap<>();

  /** The latest time that {@link #confirmedMillis} has returned. Written under the lock. */
  private volatile long droppedUntilMillis = Long.MIN_VALUE;

  public ExpiryClock(InstantSource source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
    confirmedMillis = source.millis();
    confirmedNanos = nanoTime.getAsLong();
  }

  /** Returns the time in milliseconds since 1970. */
  public long millis() {
    long now = source.millis();
    long latest = latestMillis.get();
    while (now > latest || latest - now > SMALL_STEP_MILLIS) {
      if (latestMillis.compareAndSet(latest, now)) {
        return now;
      }
      latest = latestMillis.get();
    }
    return latest;
  }

  /** Returns whether a value with the given expiry time has expired. */
  public boolean isOver(long untilMillis) {
    return untilMillis <= millis();
  }

  /** Returns the time, and keeps the values that expire after it until {@link #release}. */
  public synchronized long hold(Object holder) {
    long now = millis();
    holds.merge(holder, now, Math::min);
    return now;
  }

  public synchronized void release(Object holder) {
    holds.remove(holder);
  }

  /** Returns the latest expiry that a value may have had which a compaction has dropped. */
  long droppedUntilMillis() {
    return droppedUntilMillis;
  }

  /** Returns the time in milliseconds since 1970 for a decision that cannot be undone. */
  public synchronized long confirmedMillis() {
    long time = holds.values().stream().reduce(confirm(), Math::min);
    long before = droppedUntilMillis;
    droppedUntilMillis = Math.max(before, time);
    return time;
  }

  @GuardedBy("this")
  private long confirm() {
    long now = source.millis();
    long nanos = nanoTime.getAsLong();
    long expected = confirmedMillis + TimeUnit.NANOSECONDS.toMillis(nanos - confirmedNanos);

    boolean wasAhead = isAhead;
    isAhead = now - expected > SMALL_STEP_MILLIS;
    if (isAhead && !wasAhead) {
      aheadSinceNanos = nanos;
    }
    if (isAhead && nanos - aheadSinceNanos < CONFIRMATION_NANOS) {
      return expected;
    }
    isAhead = false;
    confirmedMillis = now;
    confirmedNanos = nanos;
    return now;
  }
}
