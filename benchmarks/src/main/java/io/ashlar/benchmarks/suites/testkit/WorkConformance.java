package io.ashlar.benchmarks.suites.testkit;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Checks that the instrument finds what it should find, and that the work reaches the expected
 * number of operations, also when it is repeated.
 */
public final class WorkConformance implements Conformance {

  /** Creates a check. The child calls it by name. */
  public WorkConformance() {}

  @Override
  public void check(String adapter) {
    Work work = Work.named(adapter);
    try {
      work.check();
      for (int time = 1; time <= 2; time++) {
        long operations = work.run();
        if (operations != work.operations()) {
          throw new AssertionError(
              adapter + ": operations=" + operations + ", must be " + work.operations());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(adapter, e);
    }
  }
}
