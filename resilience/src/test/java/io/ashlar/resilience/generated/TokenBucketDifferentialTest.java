package io.ashlar.resilience.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/**
 * Random histories, compared with Bucket4j: another library, which counts tokens where this one
 * counts time. Both are exact, so they agree in every result.
 */
@Tag("generated")
class TokenBucketDifferentialTest {
  private static final int OPERATIONS = 2_000;

  /** Bucket4j's clock. */
  private record PermitCounter(VirtualTime time) implements TimeMeter {
    @Override
    public long currentTimeNanos() {
      return time.now();
    }

    @Override
    public boolean isWallClockBased() {
      return false;
    }
  }

  private enum PeriodScale {
    NANOSECONDS,
    MILLISECONDS,
    HOURS
  }

  private static Rate drawRate(SeededRandom random) {
    long permits = 1 + random.nextInt(random.nextBoolean() ? 10 : 10_000);
    Duration period =
        switch (Choices.sample(random, PeriodScale.class)) {
          case NANOSECONDS -> Duration.ofNanos(permits + random.nextInt(1_000));
          case MILLISECONDS -> Duration.ofMillis(1 + random.nextInt(1_000));
          case HOURS -> Duration.ofHours(1 + random.nextInt(48));
        };
    return Rate.of(permits, period);
  }

  private enum Pause {
    NONE,
    ONE_PERMIT,
    UP_TO_A_BURST,
    @Weight(2)
    EXPONENTIAL
  }

  @Seeds(100)
  void equalsBucket4j(SeededRandom random) {
    Rate rate = drawRate(random);
    long burst = 1 + random.nextInt(random.nextBoolean() ? 3 : 100);
    VirtualTime clock = new VirtualTime(random.nextLong(1L << 50));
    Bucket theirs =
        Bucket.builder()
            .addLimit(l -> l.capacity(burst).refillGreedy(rate.permits(), rate.period()))
            .withCustomTimePrecision(new PermitCounter(clock))
            .build();
    RateLimiter ours = RateLimiter.builder(Limit.tokenBucket(rate, burst)).ticker(clock).build();
    double spacing = (double) rate.period().toNanos() / rate.permits();

    for (int i = 0; i < OPERATIONS; i++) {
      clock.advance(
          switch (Choices.sample(random, Pause.class)) {
            case NONE -> 0;
            case ONE_PERMIT -> (long) spacing;
            case UP_TO_A_BURST -> (long) (spacing * burst * random.nextDouble());
            case EXPONENTIAL -> (long) (spacing * random.nextExponential());
          });
      long permits = 1 + random.nextInt((int) burst);
      assertThat(ours.tryAcquire(permits)).isEqualTo(theirs.tryConsume(permits));
      assertThat(ours.availablePermits()).isEqualTo(theirs.getAvailableTokens());
    }
  }
}
