package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.Fleet;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of {@link Fleet} for columns, which are arrays with one value for each simulation
 * trial. Each method writes the first {@code size} elements of {@code result}. A method returns
 * false if an argument is invalid.
 */
final class FleetFunctions {
  private FleetFunctions() {}

  static void misses(double[] reads, double[] hitRatios, double[] result, int size) {
    for (int i = 0; i < size; i++) {
      result[i] = reads[i] * (1 - hitRatios[i]);
    }
  }

  static boolean tryCountMachines(
      double[] loads, double[] limits, double @Nullable [] targets, double[] result, int size) {
    Operator.OVER.apply(loads, limits, result, size);
    if (targets != null) {
      for (int i = 0; i < size; i++) {
        if (targets[i] >= 1) {
          return false;
        }
      }
      Operator.OVER.apply(result, targets, result, size);
    }
    roundUp(result, result, size);
    return isFinite(result, size);
  }

  static boolean withSpareZone(double[] machines, double[] zones, double[] result, int size) {
    roundUp(machines, result, size);
    for (int i = 0; i < size; i++) {
      result[i] /= zones[i] - 1;
    }
    roundUp(result, result, size);
    Operator.TIMES.apply(result, zones, result, size);
    return isFinite(result, size);
  }

  private static void roundUp(double[] values, double[] result, int size) {
    for (int i = 0; i < size; i++) {
      result[i] = Double.isFinite(values[i]) ? Fleet.whole(values[i]) : values[i];
    }
  }

  /** Returns whether all values are finite, which is not the case after a division by zero. */
  private static boolean isFinite(double[] values, int size) {
    for (int i = 0; i < size; i++) {
      if (!(values[i] <= Double.MAX_VALUE)) {
        return false;
      }
    }
    return true;
  }
}
