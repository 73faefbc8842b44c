package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Conformance;

/**
 * The checks of the mechanisms before they are measured: one class for each, which the child calls
 * by name.
 */
public final class GuardConformance {

  private GuardConformance() {}

  /** A circuit breaker with any kind of window. */
  public static final class Breaker implements Conformance {
    @Override
    public void check(String adapter) {
      GuardChecks checks = new GuardChecks(adapter);
      checks.passesResultsAndFailures();
      checks.staysClosedBelowTheThreshold();
      checks.opensAtTheThreshold();
    }
  }

  /** A circuit breaker with a rule for slow calls. */
  public static final class SlowCallBreaker implements Conformance {
    @Override
    public void check(String adapter) {
      new Breaker().check(adapter);
      new GuardChecks(adapter).opensWhenCallsAreSlow();
    }
  }

  /** An open circuit breaker. */
  public static final class OpenBreaker implements Conformance {
    @Override
    public void check(String adapter) {
      new GuardChecks(adapter).makesNoCall();
    }
  }

  /** A bulkhead. */
  public static final class Places implements Conformance {
    @Override
    public void check(String adapter) {
      GuardChecks checks = new GuardChecks(adapter);
      checks.passesResultsAndFailures();
      checks.letsInSoManyAtOnce();
    }
  }

  /** A retry. */
  public static final class Attempts implements Conformance {
    @Override
    public void check(String adapter) {
      GuardChecks checks = new GuardChecks(adapter);
      checks.passesResultsAndFailures();
      checks.makesSoManyAttempts();
    }
  }

  /** All four. The only visible effect of the limiter is that it grants permits. */
  public static final class Four implements Conformance {
    @Override
    public void check(String adapter) {
      GuardChecks checks = new GuardChecks(adapter);
      checks.passesResultsAndFailures();
      checks.makesSoManyAttempts();
      checks.opensAtTheThreshold();
      checks.letsInSoManyAtOnce();
    }
  }
}
