package io.ashlar.resilience.breaker;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A time-based sliding window of call outcomes.
 *
 * <h2>Slices</h2>
 *
 * Time is divided into numbered slices. The window consists of the last n slices, including the
 * current one. A ring holds them, each as an object with its number and three counts. An old slice
 * is <em>replaced</em>, never cleared, so a late outcome changes an object that is no longer read.
 * After a long idle period, slices with old numbers are not counted.
 *
 * <h2>Stripes</h2>
 *
 * Threads that write the same count slow each other down. When that happens, the window adds
 * stripes: further rings, up to the number of processors, to which threads are assigned by their
 * ids, as in {@link java.util.concurrent.atomic.LongAdder}. If two threads still share a stripe,
 * all are assigned again. All stripes are read only to compute the failure rate, after failures and
 * slow calls.
 */
final class TimeWindow extends CallWindow {
  private static final VarHandle LATEST;
  private static final VarHandle STRIPES;
  private static final VarHandle TOTAL;
  private static final VarHandle FAILED_CALLS;
  private static final VarHandle SLOW_CALLS;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  /**
   * The maximum number of stripe reassignments per slice. With more threads than stripes, some
   * always collide.
   */
  private static final int MAX_SHUFFLES = 16;

  /**
   * The slice number of an event that has not happened. It is half of the minimum, so that
   * subtracting it from a real slice number does not overflow.
   */
  private static final long NEVER = Long.MIN_VALUE / 2;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      LATEST = lookup.findVarHandle(TimeWindow.class, "latest", long.class);
      STRIPES = lookup.findVarHandle(TimeWindow.class, "stripes", Ring[].class);
      TOTAL = lookup.findVarHandle(Slice.class, "total", long.class);
      FAILED_CALLS = lookup.findVarHandle(Slice.class, "failed", long.class);
      SLOW_CALLS = lookup.findVarHandle(Slice.class, "slow", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** The calls of one slice of time, of one stripe. */
  private static final class Slice {
    private final long number;
    private volatile long total;
    private volatile long failed;
    private volatile long slow;

    Slice(long number) {
      this.number = number;
    }
  }

  /** One stripe's slices, and perhaps some older ones: its length is a power of two. */
  private static final class Ring extends AtomicReferenceArray<@Nullable Slice> {
    private static final long serialVersionUID = 1L;

    Ring(int slices) {
      super(Integer.highestOneBit(2 * slices - 1));
    }

    /** Returns the given slice, creating it if necessary, or a later one that has replaced it. */
    Slice slice(long number) {
      int index = (int) number & (length() - 1);
      while (true) {
        Slice current = get(index);
        if (current != null && current.number >= number) {
          return current;
        }
        Slice fresh = new Slice(number);
        if (compareAndSet(index, current, fresh)) {
          return fresh;
        }
      }
    }
  }

  private final int slices;
  private final int minimumCalls;
  private final long sliceNanos;
  private final long origin;
  private final int maxStripes;

  /**
   * The number of the latest slice, which keeps the window from moving backward if the clock does.
   */
  private volatile long latest;

  /** The latest slice with a failed or slow call. If threads race, it may be slightly outdated. */
  private volatile long lastBadSlice = NEVER;

  /** The latest slice in which the window held the minimum number of calls. */
  private volatile long lastSliceWithMinimum = NEVER;

  /** An odd number. The product with the id of a thread selects its stripe. */
  private volatile long factor = GOLDEN_RATIO;

  // Written by threads that shared a stripe. Lost updates do no harm.
  private long lastShuffledSlice = NEVER;
  private int shuffles;

  /** Grows by being replaced as a whole. The length is always a power of two. */
  private volatile Ring[] stripes;

  TimeWindow(long windowNanos, int slices, int minimumCalls, int maxStripes, long nowNanos) {
    this.slices = slices;
    this.minimumCalls = minimumCalls;
    this.sliceNanos = Math.ceilDiv(windowNanos, slices);
    this.origin = nowNanos;
    this.maxStripes = maxStripes;
    this.stripes = new Ring[] {new Ring(slices)};
  }

  /** Moves the window forward to the given time, and returns the number of the latest slice. */
  private long advanceTo(long nowNanos) {
    long current = latest;
    long age = nowNanos - origin;
    if (age - current * sliceNanos < sliceNanos) {
      return current;
    }
    long number = age / sliceNanos;
    while (true) {
      long last = latest;
      if (number <= last) {
        return last;
      }
      if (LATEST.compareAndSet(this, last, number)) {
        return number;
      }
    }
  }

  @Override
  boolean add(int outcome, long nowNanos) {
    long number = advanceTo(nowNanos);
    Slice slice = stripe().slice(number);
    long total = slice.total;
    if (!TOTAL.compareAndSet(slice, total, total + 1)) {
      TOTAL.getAndAdd(slice, 1L);
      resolveContention(number);
    }
    if (outcome == GOOD) {
      // A good call can open the circuit only by bringing a window that already holds bad calls up
      // to the minimum number of calls.
      return number - lastBadSlice < slices
          && lastSliceWithMinimum != number
          && tryMarkMinimumReached(number);
    }
    // These counts are incremented after the total, and sum() reads them before the total. It
    // therefore never sees more failed or slow calls than calls.
    if ((outcome & FAILED) != 0) {
      FAILED_CALLS.getAndAdd(slice, 1L);
    }
    if ((outcome & SLOW) != 0) {
      SLOW_CALLS.getAndAdd(slice, 1L);
    }
    if (lastBadSlice < number) {
      lastBadSlice = number;
    }
    return true;
  }

  /**
   * Returns whether the window holds the minimum number of calls, and remembers a positive result
   * for this slice.
   */
  private boolean tryMarkMinimumReached(long number) {
    if (sum(number).total() < minimumCalls) {
      return false;
    }
    lastSliceWithMinimum = number;
    return true;
  }

  private Ring stripe() {
    Ring[] all = stripes;
    return all.length == 1
        ? all[0]
        : all[(int) ((Thread.currentThread().threadId() * factor) >>> 40) & (all.length - 1)];
  }

  /** Resolves contention by adding stripes, or by reassigning threads to the existing ones. */
  private void resolveContention(long number) {
    Ring[] all = stripes;
    if (all.length >= maxStripes) {
      if (lastShuffledSlice != number || shuffles < MAX_SHUFFLES) {
        shuffles = lastShuffledSlice == number ? shuffles + 1 : 1;
        lastShuffledSlice = number;
        factor *= GOLDEN_RATIO;
      }
      return;
    }
    Ring[] longer = new Ring[all.length * 2];
    for (int i = 0; i < longer.length; i++) {
      longer[i] = i < all.length ? all[i] : new Ring(slices);
    }
    STRIPES.compareAndSet(this, all, longer);
  }

  @Override
  Counts counts(long nowNanos) {
    return sum(advanceTo(nowNanos));
  }

  private Counts sum(long number) {
    long total = 0;
    long failed = 0;
    long slow = 0;
    for (Ring ring : stripes) {
      for (int i = 0; i < ring.length(); i++) {
        Slice slice = ring.get(i);
        if (slice != null && number - slice.number < slices) {
          failed += slice.failed;
          slow += slice.slow;
          total += slice.total;
        }
      }
    }
    return new Counts(total, failed, slow);
  }

  /** For tests: into how many stripes the threads have been spread. */
  int stripeCount() {
    return stripes.length;
  }
}
