package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Conformance;

/** Checks a store like {@link StoreConformance}, but only with keys in the order of their bytes. */
public final class BytewiseConformance implements Conformance {
  /** Creates a check. The child calls it by name. */
  public BytewiseConformance() {}

  @Override
  public void check(String adapter) {
    StoreConformance.checkBytewise(adapter);
  }
}
