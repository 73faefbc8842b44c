package io.ashlar.resilience.generated;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.testkit.Tier;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Entering and leaving: what callers see is what some sequential order would show. This test fails
 * if {@code tryAcquire} writes instead of comparing.
 */
@Tag("long")
@Tag("jdk")
@Order(3)
@Tag("generated")
public class BulkheadLincheckTest {
  private static final int SCENARIOS = Tier.select(2, 2, 50);

  private final Bulkhead bulkhead = Bulkhead.builder(2).queue(1).build();

  @Operation
  public boolean tryAcquire() {
    return bulkhead.tryAcquire();
  }

  @Operation
  public boolean release() {
    try {
      bulkhead.release();
      return true;
    } catch (IllegalStateException nothingToRelease) {
      return false;
    }
  }

  @Operation
  public int inFlight() {
    return bulkhead.inFlight();
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(SCENARIOS)
        .invocationsPerIteration(100)
        .threads(2)
        .actorsPerThread(3)
        .check(getClass());
  }
}
