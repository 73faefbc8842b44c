package io.ashlar.resilience.limiter;

import io.ashlar.testkit.Tier;
import java.time.Duration;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A token bucket in a frozen instant after a silence so long that it must wake up first: every
 * outcome of concurrent requests and refunds is that of some sequential order. This test fails if
 * {@code Bucket.request} sets the time instead of comparing it.
 */
@Tag("jdk")
@Order(1)
@Param(name = "permits", gen = IntGen.class, conf = "1:2")
@Tag("ci")
public class LimiterLincheckTest {
  private static final int SCENARIOS = Tier.select(2, 3, 50);

  private static final long WAKES_UP = Duration.ofSeconds(60).toNanos();

  private long now;
  private final RateLimiter bucket =
      RateLimiter.builder()
          .limit(Limit.tokenBucket(Rate.of(999_999_937, Duration.ofSeconds(1)), 3))
          .ticker(() -> now)
          .build();

  public LimiterLincheckTest() {
    now = WAKES_UP;
  }

  @Operation
  public boolean tryAcquire(@Param(name = "permits") int permits) {
    return bucket.tryAcquire(permits);
  }

  @Operation
  public void refund(@Param(name = "permits") int permits) {
    bucket.refund(permits);
  }

  @Operation
  public long availablePermits() {
    return bucket.availablePermits();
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
