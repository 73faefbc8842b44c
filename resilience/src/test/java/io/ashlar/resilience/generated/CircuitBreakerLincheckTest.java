package io.ashlar.resilience.generated;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.testkit.Tier;
import java.time.Duration;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An open circuit whose wait is just over, with two probes, and two callers that take, give back
 * and report as they please: what they see is what some sequential order would show. Each has the
 * operations of a group to itself, so the permit that it remembers is its own. This test fails if a
 * slot is written instead of compared.
 */
@Tag("jdk")
@Order(2)
@Tag("long")
@Tag("generated")
public class CircuitBreakerLincheckTest {
  private static final int SCENARIOS = Tier.select(1, 1, 50);

  private long now;
  private final CircuitBreaker breaker =
      CircuitBreaker.builder()
          .countWindow(4)
          .probes(2)
          .openWait(Duration.ofSeconds(1), 1, Duration.ofSeconds(1))
          .waitJitter(0)
          .ticker(() -> now)
          .build();
  private long annsPermit;
  private long bobsPermit;

  public CircuitBreakerLincheckTest() {
    breaker.transitionTo(CircuitState.OPEN);
    now = breaker.retryAfterNanos();
  }

  @Operation(nonParallelGroup = "Ann")
  public boolean annAcquires() {
    annsPermit = breaker.tryAcquire();
    return annsPermit != 0;
  }

  @Operation(nonParallelGroup = "Ann")
  public void annSucceeds() {
    breaker.release(annsPermit, breaker.startNanos(), Outcome.SUCCESS);
  }

  @Operation(nonParallelGroup = "Ann")
  public void annFails() {
    breaker.release(annsPermit, breaker.startNanos(), Outcome.FAILURE);
  }

  @Operation(nonParallelGroup = "Bob")
  public boolean bobAcquires() {
    bobsPermit = breaker.tryAcquire();
    return bobsPermit != 0;
  }

  @Operation(nonParallelGroup = "Bob")
  public void bobSucceeds() {
    breaker.release(bobsPermit, breaker.startNanos(), Outcome.SUCCESS);
  }

  @Operation(nonParallelGroup = "Bob")
  public void bobGivesBack() {
    breaker.release(bobsPermit, breaker.startNanos(), Outcome.NONE);
  }

  @Operation
  public CircuitState state() {
    return breaker.state();
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(SCENARIOS)
        .invocationsPerIteration(Tier.select(50, 50, 100))
        .threads(2)
        .actorsPerThread(4)
        .check(getClass());
  }
}
