package io.ashlar.resilience.adaptive;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the current window, recorded by many threads and read by one.
 *
 * <p>There are several stripes, each with a lock. No thread waits for a lock: if a stripe is busy,
 * the thread tries the next one, and if all are busy, its call is not recorded. Timeouts are always
 * recorded. The reader skips busy stripes; their calls belong to the next window.
 *
 * <p>The stripes are 128 bytes apart in one array, so that threads do not share cache lines.
 * Nothing is allocated after construction.
 *
 * <p><b>Locks.</b> The cells of a stripe belong to the thread that holds its lock, the totals to
 * the reader.
 */
final class SampleStripes {
  private static final VarHandle CELLS = MethodHandles.arrayElementVarHandle(long[].class);

  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  // The layout of a stripe, in longs.
  private static final int LENGTH = 16;
  private static final int LOCK = 0;
  private static final int COUNT = 1;
  private static final int SUM = 2;
  private static final int MINIMUM = 3;
  private static final int MAX_IN_FLIGHT = 4;

  private final int stripes;

  /** The stripes, after one that is left empty for the array's own header. */
  private final long[] cells;

  /** One for each stripe, and one for the total; null if medians are not requested. */
  private final Histogram @Nullable [] histograms;

  /** The calls that were dropped since the last collection. */
  private final AtomicInteger newDrops = new AtomicInteger();

  private long count;
  private long sum;
  private long minimum = Long.MAX_VALUE;
  private long maxInFlight;
  private int drops;

  SampleStripes(int atLeast, LatencyStatistic tracked) {
    this.stripes = Integer.highestOneBit(Math.max(1, 2 * atLeast - 1));
    this.cells = new long[(stripes + 1) * LENGTH];
    this.histograms = tracked == LatencyStatistic.MEDIAN ? newHistograms(stripes + 1) : null;
    for (int i = 0; i < stripes; i++) {
      cells[at(i) + MINIMUM] = Long.MAX_VALUE;
    }
  }

  private static Histogram[] newHistograms(int number) {
    Histogram[] all = new Histogram[number];
    for (int i = 0; i < number; i++) {
      all[i] = new Histogram();
    }
    return all;
  }

  private static int at(int stripe) {
    return (stripe + 1) * LENGTH;
  }

  private boolean lock(int stripe) {
    return CELLS.compareAndSet(cells, at(stripe) + LOCK, 0L, 1L);
  }

  private void unlock(int stripe) {
    CELLS.setRelease(cells, at(stripe) + LOCK, 0L);
  }

  /** Records a dropped call that has no latency sample. */
  void addDrop() {
    newDrops.incrementAndGet();
  }

  /** Notes a call. */
  void add(long rttNanos, int inFlight, boolean wasDropped) {
    if (wasDropped) {
      newDrops.incrementAndGet();
    }
    int first = (int) ((Thread.currentThread().getId() * SPREAD) >>> 40);
    for (int i = 0; i < stripes; i++) {
      int stripe = (first + i) & (stripes - 1);
      if (lock(stripe)) {
        addTo(stripe, rttNanos, inFlight);
        unlock(stripe);
        return;
      }
    }
  }

  private void addTo(int stripe, long rttNanos, int inFlight) {
    int at = at(stripe);
    cells[at + COUNT]++;
    cells[at + SUM] += rttNanos;
    if (rttNanos < cells[at + MINIMUM]) {
      cells[at + MINIMUM] = rttNanos;
    }
    if (inFlight > cells[at + MAX_IN_FLIGHT]) {
      cells[at + MAX_IN_FLIGHT] = inFlight;
    }
    if (histograms != null) {
      histograms[stripe].add(rttNanos);
    }
  }

  /**
   * Adds the recorded calls to the totals. This method and the following ones are for the reader
   * only.
   */
  void collect() {
    drops += newDrops.getAndSet(0);
    for (int stripe = 0; stripe < stripes; stripe++) {
      if (lock(stripe)) {
        collect(stripe);
        unlock(stripe);
      }
    }
  }

  private void collect(int stripe) {
    int at = at(stripe);
    count += cells[at + COUNT];
    sum += cells[at + SUM];
    minimum = Math.min(minimum, cells[at + MINIMUM]);
    maxInFlight = Math.max(maxInFlight, cells[at + MAX_IN_FLIGHT]);
    cells[at + COUNT] = 0;
    cells[at + SUM] = 0;
    cells[at + MINIMUM] = Long.MAX_VALUE;
    cells[at + MAX_IN_FLIGHT] = 0;
    if (histograms != null) {
      histograms[stripes].drain(histograms[stripe]);
    }
  }

  /** How many calls are in the totals. */
  long count() {
    return count;
  }

  /** How long the fastest of them took, or {@link Long#MAX_VALUE}. */
  long minimumNanos() {
    return minimum;
  }

  /**
   * Ends the window, and returns and clears its totals. There must be at least one call.
   *
   * @param each how many calls there were for each that was noted
   */
  WindowSample end(long durationNanos, int each) {
    long rtt = histograms == null ? sum / count : histograms[stripes].median();
    WindowSample sample =
        new WindowSample(
            rtt,
            minimum,
            (int) Math.min(count * each, Integer.MAX_VALUE),
            (int) maxInFlight,
            drops,
            durationNanos);
    count = 0;
    sum = 0;
    minimum = Long.MAX_VALUE;
    maxInFlight = 0;
    drops = 0;
    if (histograms != null) {
      histograms[stripes].clear();
    }
    return sample;
  }
}
