package io.ashlar.testkit.steady;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Checks that nothing grows while work continues on a constant amount of live data.
 *
 * <pre>{@code
 * SteadyState.ofProcess(1 << 20)
 *     .gauge("disk bytes", () -> ResourceUsage.diskBytes(directory), 4 << 20)
 *     .verify(round -> replaceOldKeysWithNewOnes(store, round));
 * }</pre>
 *
 * <p>The work runs in {@value #ROUNDS} rounds without a pause. The first four fill the caches and
 * pools. The peak of each gauge in the next four is compared with its peak in the last four, which
 * end after four times as much work. Peaks are compared because a healthy system also rises and
 * falls, for example between compactions. A leak thus has 24 rounds to exceed a tolerance, so make
 * the rounds large enough for that.
 *
 * <p>The heap, threads and files of the whole process count, so no other test may run at the same
 * time. Not thread-safe.
 */
public final class SteadyState {
  /** The number of rounds that {@link #verify} runs. */
  public static final int ROUNDS = 32;

  private static final int ROUNDS_PER_PERIOD = 4;

  /** Allows for pools that grow on demand, but not for one leaked thread or file in each round. */
  private static final int THREAD_AND_FILE_TOLERANCE = 16;

  private final List<Gauge> gauges = new ArrayList<>();

  private SteadyState() {}

  /** Work that leaves the amount of live data unchanged. */
  @FunctionalInterface
  public interface Workload {
    /**
     * Runs one round. All rounds should do about the same amount of work.
     *
     * @param round the number of the round, from 0
     * @throws Exception if the work fails, which ends the check
     */
    void run(int round) throws Exception;
  }

  private record Gauge(String name, LongSupplier value, long tolerance) {}

  /**
   * {@return a check of this process's retained heap, threads and open files} The threads and the
   * files may each grow by 16.
   *
   * @param heapToleranceBytes by how much the retained heap may grow
   */
  public static SteadyState ofProcess(long heapToleranceBytes) {
    return new SteadyState()
        // Files come first, because a garbage collection closes some that have leaked.
        .gauge("open files", ResourceUsage::openFiles, THREAD_AND_FILE_TOLERANCE)
        .gauge("threads", ResourceUsage::threads, THREAD_AND_FILE_TOLERANCE)
        .gauge("retained heap bytes", ResourceUsage::retainedHeapBytes, heapToleranceBytes);
  }

  /**
   * Adds a quantity that must not grow, such as disk space or the number of meters. It replaces an
   * earlier gauge of the same name, including {@code "open files"} and {@code "threads"}.
   *
   * @param name names the quantity and its unit in the report
   * @param value returns the current value, which is not negative; called between rounds
   * @param tolerance by how much the late peak may exceed the early one
   * @return this check
   */
  public SteadyState gauge(String name, LongSupplier value, long tolerance) {
    Gauge gauge = new Gauge(name, value, tolerance);
    gauges.replaceAll(earlier -> earlier.name().equals(name) ? gauge : earlier);
    if (!gauges.contains(gauge)) {
      gauges.add(gauge);
    }
    return this;
  }

  /**
   * Runs the workload in the calling thread, and prints both peaks of each gauge.
   *
   * @param workload the work of one round
   * @throws AssertionError if a gauge has grown by more than its tolerance
   * @throws Exception if the workload throws it
   */
  public void verify(Workload workload) throws Exception {
    long[] earlyPeaks = new long[gauges.size()];
    long[] latePeaks = new long[gauges.size()];
    for (int round = 0; round < ROUNDS; round++) {
      workload.run(round);
      if (round / ROUNDS_PER_PERIOD == 1) {
        recordPeaks(earlyPeaks);
      } else if (round >= ROUNDS - ROUNDS_PER_PERIOD) {
        recordPeaks(latePeaks);
      }
    }
    List<String> grown = new ArrayList<>();
    for (int i = 0; i < gauges.size(); i++) {
      Gauge gauge = gauges.get(i);
      String report =
          String.format(
              Locale.ROOT,
              "%s: %,d early, %,d late, tolerance %,d",
              gauge.name(),
              earlyPeaks[i],
              latePeaks[i],
              gauge.tolerance());
      System.out.println(report);
      if (latePeaks[i] - earlyPeaks[i] > gauge.tolerance()) {
        grown.add(report);
      }
    }
    if (!grown.isEmpty()) {
      throw new AssertionError("Usage grows with constant live data. " + String.join("; ", grown));
    }
  }

  private void recordPeaks(long[] peaks) {
    for (int i = 0; i < peaks.length; i++) {
      peaks[i] = Math.max(peaks[i], gauges.get(i).value().getAsLong());
    }
  }
}
