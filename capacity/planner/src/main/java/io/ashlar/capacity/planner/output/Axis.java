package io.ashlar.capacity.planner.output;

import java.util.stream.IntStream;

/** Chooses round values for axis ticks. */
final class Axis {
  private Axis() {}

  /** {@return the ticks of about five equal steps from 0 to at least {@code max}} */
  static double[] linear(double max) {
    // If max is zero or too extreme to compute with, draw an axis from 0 to 1.
    double idealStep = max > 1e-300 && max < 1e300 ? max / 5 : 0.2;
    // Round the step up to 1, 2, 5 or 10 times a power of ten.
    double power = Math.pow(10, Math.floor(Math.log10(idealStep)));
    double step =
        power
            * (idealStep <= power
                ? 1
                : idealStep <= 2 * power ? 2 : idealStep <= 5 * power ? 5 : 10);
    // The 1e-9, here and below, keeps a rounding error from adding a tick.
    int steps = (int) Math.ceil(5 * idealStep / step - 1e-9);
    return IntStream.rangeClosed(0, steps).mapToDouble(i -> i * step).toArray();
  }

  /**
   * {@return ticks that enclose a range: powers of two, or of ten if more than 12 would be needed}
   */
  static double[] logarithmic(double min, double max) {
    double base = max > 4_096 * min ? 10 : 2;
    int first = (int) Math.floor(Math.log(min) / Math.log(base) + 1e-9);
    int last = (int) Math.ceil(Math.log(max) / Math.log(base) - 1e-9);
    return IntStream.rangeClosed(first, last).mapToDouble(i -> Math.pow(base, i)).toArray();
  }

  static double last(double[] ticks) {
    return ticks[ticks.length - 1];
  }
}
