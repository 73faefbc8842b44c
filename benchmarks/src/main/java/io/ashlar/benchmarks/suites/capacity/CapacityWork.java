package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityLaw;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The work of the timed case. */
public final class CapacityWork {
  static final int POINTS = 32;
  private static final double NOISE = 0.02;

  private CapacityWork() {}

  /** Returns a load test of 32 loads whose throughput peaks near load 30, with 2 % of noise. */
  static List<LoadPoint> loadTest() {
    Random random = new Random(31);
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load <= 2 * POINTS; load += 2) {
      double exact = 900.0 * load / (1 + 0.03 * (load - 1) + 0.001 * load * (load - 1));
      points.add(new LoadPoint(load, exact * (1 + NOISE * random.nextGaussian())));
    }
    return points;
  }

  /** Fits the load test, intervals included, and returns the load at its peak. */
  static double fit(List<LoadPoint> points) {
    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(points);
    if (analysis.best().law() != ScalabilityLaw.USL) {
      throw new IllegalStateException("law=" + analysis.best().law() + ", must be USL");
    }
    return analysis.interval(fit -> fit.peakLoad().orElseThrow()).high();
  }
}
