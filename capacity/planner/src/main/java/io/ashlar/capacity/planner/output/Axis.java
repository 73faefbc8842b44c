package io.ashlar.capacity.planner.output;

import java.util.stream.IntStream;

/** Chooses round values for axis ticks. */
final class Axis {
  private Axis() {}

  /** {@return about five equal steps from 0 to at least a value} */
  static double[] linear(double max) {
    double wanted = max > 1e-300 && max < 1e300 ? max / 5 : 0.2;
    double power = Math.pow(10, Math.floor(Math.log10(wanted)));
    double step =
        power * (wanted <= power ? 1 : wanted <= 2 * power ? 2 : wanted <= 5 * power ? 5 : 10);
    int steps = (int) Math.ceil(5 * wanted / step - 1e-9);
    return IntStream.rangeClosed(0, steps).mapToDouble(i -> i * step).toArray();
  }

  /** {@return powers of two around a range, or powers of ten if it is wide} */
  static double[] logarithmic(double min, double max) {
    double base = max > 4_096 * min ? 10 : 2;
    int first = (int) Math.floor(Math.log(min) / Math.log(base) + 1e-9);
    int last = (int) Math.ceil(Math.log(max) / Math.log(base) - 1e-9);
    return IntStream.rangeClosed(first, last).mapToDouble(i -> Math.pow(base, i)).toArray();
  }

  static double last(double[] marks) {
    return marks[marks.length - 1];
  }
}
