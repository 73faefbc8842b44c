package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.internal.NumberFormatter;
import java.util.List;
import java.util.stream.Stream;

/**
 * The distribution of a value over the trials of a simulation, in base units.
 *
 * @param low the 5th percentile
 * @param median the 50th percentile
 * @param high the 95th percentile
 * @param mean the arithmetic mean
 */
public record SampleSummary(double low, double median, double high, double mean) {
  private static final int SIGNIFICANT_DIGITS = 3;

  static SampleSummary exactly(double value) {
    return new SampleSummary(value, value, value, value);
  }

  /** Returns the nearest-rank percentiles and the mean of a sample. Reorders the array. */
  static SampleSummary of(double[] sample) {
    double sum = 0;
    for (double value : sample) {
      sum += value;
    }
    int last = sample.length - 1;
    int middle = last / 2;
    int fifthPercentileIndex = last / 20;
    double median = select(sample, 0, last, middle);
    return new SampleSummary(
        select(sample, 0, middle, fifthPercentileIndex),
        median,
        select(sample, middle, last, last - fifthPercentileIndex),
        sum / sample.length);
  }

  /**
   * {@return the 5th percentile, the median and the 95th, with the digits that sampling supports}
   */
  public List<String> figures(DisplayValue shown) {
    int digits = high > low ? digits(Math.abs(median) / (high - low)) : SIGNIFICANT_DIGITS;
    return Stream.of(low, median, high)
        .map(value -> value / shown.factor())
        .map(number -> NumberFormatter.rounded(number, isCount(shown) ? 5 : digits))
        .toList();
  }

  /**
   * Returns the number of significant digits to show, given the ratio of a value to the width of
   * its interval.
   */
  public static int digits(double ratio) {
    // A narrow interval, such as that of an availability, needs more digits to be visible.
    return ratio > 10
        ? (int) Math.min(12, Math.log10(ratio) + SIGNIFICANT_DIGITS)
        : SIGNIFICANT_DIGITS;
  }

  /** {@return the 90% interval without a unit, such as {@code 406,000 to 1.19 M}} */
  public String interval(DisplayValue shown) {
    List<String> figures = figures(shown);
    return figures.get(0) + " to " + figures.get(2);
  }

  /**
   * Returns whether the values are small whole numbers, such as counts of machines. These are shown
   * exactly, because a rounded count might not have occurred in any trial.
   */
  private boolean isCount(DisplayValue shown) {
    return shown.factor() == 1 && high < 1e4 && low == Math.rint(low) && high == Math.rint(high);
  }

  /** Hoare's selection: puts the value of a rank at its place, in linear time. */
  private static double select(double[] sample, int from, int to, int rank) {
    int left = from;
    int right = to;
    while (left < right) {
      double pivot = sample[rank];
      int i = left;
      int j = right;
      while (i <= j) {
        while (sample[i] < pivot) {
          i++;
        }
        while (pivot < sample[j]) {
          j--;
        }
        if (i <= j) {
          double moved = sample[i];
          sample[i++] = sample[j];
          sample[j--] = moved;
        }
      }
      left = j < rank ? i : left;
      right = rank < i ? j : right;
    }
    return sample[rank];
  }
}
