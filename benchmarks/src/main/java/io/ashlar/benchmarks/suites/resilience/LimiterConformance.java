package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.function.BooleanSupplier;

/** Checks that a rate limiter grants available permits and rejects others. */
public final class LimiterConformance implements Conformance {
  /** Tests set a tenth, because a request to Redis takes a while. */
  private static final int TIMES = Integer.getInteger("ashlar.limiter.times", 10_000);

  /** Creates a check. The child calls it by name. */
  public LimiterConformance() {}

  @Override
  public void check(String adapter) {
    Limiter limiter = Limiter.named(adapter);
    BooleanSupplier plenty = limiter.plenty();
    for (int i = 0; i < TIMES; i++) {
      require(adapter, "a permit of plenty is granted", plenty.getAsBoolean());
    }
    BooleanSupplier scarce = limiter.scarce();
    require(adapter, "the first permit of an hour is granted", scarce.getAsBoolean());
    for (int i = 0; i < TIMES; i++) {
      require(adapter, "the second permit of an hour is rejected", !scarce.getAsBoolean());
    }
  }

  private static void require(String adapter, String rule, boolean kept) {
    if (!kept) {
      throw new AssertionError(adapter + ": " + rule);
    }
  }
}
