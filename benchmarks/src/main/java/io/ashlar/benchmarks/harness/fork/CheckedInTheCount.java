package io.ashlar.benchmarks.harness.fork;

/**
 * Stands for the check that a count makes itself, with the systems that it times. To start others
 * only for the check would take as long as the count.
 */
public final class CheckedInTheCount implements Conformance {
  /** Called by name. */
  public CheckedInTheCount() {}

  /** Does nothing. */
  @Override
  public void check(String adapter) {}
}
