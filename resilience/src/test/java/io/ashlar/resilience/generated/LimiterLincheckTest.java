package io.ashlar.resilience.generated;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.Tier;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The public limiters, with callers that reserve and clocks that disagree: every outcome of
 * concurrent calls is that of some sequential order.
 */
@Tag("jdk")
@Tag("long")
@Order(1)
@Param(name = "permits", gen = IntGen.class, conf = "1:3")
@Tag("generated")
public class LimiterLincheckTest {
  private static final int SCENARIOS = Tier.select(1, 1, 200);
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);
  private static final Limit SLOW = Limit.tokenBucket(Rate.perSecond(1), 3);
  private static final long BURST = 3_000_000;

  private final RateLimiter bucket = RateLimiter.builder(SLOW).ticker(() -> 0).build();
  private final RateLimiter log =
      RateLimiter.builder(Limit.slidingLog(Rate.perSecond(3))).ticker(() -> 0).build();
  private final KeyedLimiter keyed =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1_000_000), BURST))
          .capacity(4)
          .seeds(() -> 1)
          .ticker(() -> 0)
          .build();

  @Operation
  public boolean tryAcquire(@Param(name = "permits") int permits) {
    return bucket.tryAcquire(permits);
  }

  @Operation
  public long reserveInBucket(@Param(name = "permits") int permits) {
    return reserve(bucket, permits);
  }

  @Operation
  public long reserveInLog(@Param(name = "permits") int permits) {
    return reserve(log, permits);
  }

  /** Each caller brings its own reading of the clock, so some readings are stale. */
  @Operation
  public long requestForKey(
      @Param(name = "permits") int millions, @Param(name = "permits") int second) {
    return keyed.request(7, millions * 1_000_000L, second * 1_000_000_000L);
  }

  @Operation
  public void setLimitOfBucket(@Param(name = "permits") int burst) {
    bucket.setLimit(Limit.tokenBucket(Rate.perSecond(1), 2 + burst));
  }

  @Operation
  public void setLimitOfLog(@Param(name = "permits") int permits) {
    log.setLimit(Limit.slidingLog(Rate.perSecond(2 + permits)));
  }

  private static long reserve(RateLimiter limiter, int permits) {
    try {
      return limiter.reserve(permits, MAX_WAIT).toNanos();
    } catch (RateLimitedException e) {
      return -1;
    }
  }

  private static Actor actor(String operation, Object... arguments) {
    Method method =
        Stream.of(LimiterLincheckTest.class.getMethods())
            .filter(each -> each.getName().equals(operation))
            .findAny()
            .orElseThrow();
    return new Actor(method, List.of(arguments));
  }

  /** Lincheck would take the pause after a lost race, which reads nothing, for an endless loop. */
  private static ModelCheckingOptions modelChecking() {
    return new ModelCheckingOptions()
        .addGuarantee(
            forClasses("io.ashlar.resilience.limiter.Schedule$OfBucket").methods("spin").ignore());
  }

  /** Random scenarios seldom put two operations on the same limiter, so these pair them all. */
  @Test
  void eachPairOfOperationsOnOneLimiterIsLinearizable() {
    ModelCheckingOptions options = modelChecking().iterations(0).invocationsPerIteration(60);
    for (List<Actor> pair :
        List.of(
            List.of(actor("tryAcquire", 2), actor("reserveInBucket", 2)),
            List.of(actor("reserveInBucket", 3), actor("setLimitOfBucket", 1)),
            List.of(actor("reserveInLog", 2), actor("reserveInLog", 2)),
            List.of(actor("reserveInLog", 3), actor("setLimitOfLog", 1)),
            List.of(actor("requestForKey", 2, 1), actor("requestForKey", 2, 1)))) {
      List<List<Actor>> threads = List.of(List.of(pair.get(0)), List.of(pair.get(1)));
      options.addCustomScenario(
          new ExecutionScenario(List.of(), threads, List.of(pair.get(0)), null));
    }
    options.check(getClass());
  }

  @Test
  void isLinearizable() {
    modelChecking()
        .iterations(SCENARIOS)
        .invocationsPerIteration(100)
        .threads(2)
        .actorsPerThread(4)
        .actorsBefore(0)
        .check(getClass());
  }
}
