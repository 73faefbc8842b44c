package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.statistics.Verdict;
import java.util.Locale;
import java.util.Optional;

/**
 * The width of the interval of an A/A pair, as its high end divided by its low end. The verdict on
 * the pair only checks whether the interval contains 1, and a very wide interval nearly always
 * does. The width shows how far from 1 another ratio of the run must be to mean more than noise.
 */
public final class TwinWidth {

  /** A report warns of wider intervals. */
  public static final double WIDE = 1.5;

  private TwinWidth() {}

  /**
   * Returns the warning for an A/A pair without a difference whose interval is too wide, otherwise
   * empty.
   */
  public static Optional<String> remark(Row row) {
    if (!row.verdict().equals(Verdict.NO_DIFFERENCE.label())
        || row.low() == null
        || row.high() == null
        || row.high() / row.low() <= WIDE) {
      return Optional.empty();
    }
    return Optional.of(
        "suite "
            + row.suite()
            + ": the A/A interval "
            + Figures.interval(row.low(), row.high())
            + String.format(Locale.ROOT, " is wide, high over low %.2f: ", row.high() / row.low())
            + "do not quote ratios that are closer to 1");
  }
}
