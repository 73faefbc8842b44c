package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.benchmarks.harness.fork.Conformance;

/** Checks that the fit finds the peak of the curve from which its measurements were generated. */
public final class CapacityConformance implements Conformance {

  /** Creates a check. The child calls it by name. */
  public CapacityConformance() {}

  @Override
  public void check(String adapter) {
    double high = CapacityWork.fit(CapacityWork.loadTest());
    if (!(high > 25 && high < 40)) {
      throw new AssertionError("peak=" + high + ", must be near 31");
    }
  }
}
