package io.ashlar.resilience.adaptive;

import static org.assertj.core.api.Assertions.assertThat;

import com.netflix.concurrency.limits.limit.AIMDLimit;
import com.netflix.concurrency.limits.limit.AbstractLimit;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After each of 100,000 samples the limits are those of Netflix's classes. The samples come from a
 * service that is now fast and now slow, that queues what is more than it can serve, and that drops
 * a call now and then; sometimes most of the limit is in use, sometimes little.
 */
class NetflixDifferentialTest {
  private static final int SAMPLES = 100_000;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Tier.select(1, 1, 3));
  }

  /** What is fed to both. */
  private static final class Service {
    private final SeededRandom random;
    private double workers = 10;
    private double serviceNanos = 10_000_000;
    private double usage = 1;
    private double dropRate;

    Service(SeededRandom random) {
      this.random = random;
    }

    WindowSample next(int limit) {
      if (random.nextInt(500) == 0) {
        workers = Math.exp(random.nextDouble() * 7);
        serviceNanos = Math.exp(random.nextDouble() * 14);
        usage = random.nextBoolean() ? 1 : random.nextDouble();
        dropRate = random.nextInt(3) == 0 ? 0.2 : 0.001;
      }
      int inFlight = (int) Math.max(1, limit * Math.min(1, usage + 0.2 * random.nextDouble()));
      double queueing = Math.max(1, inFlight / workers);
      long rtt = (long) Math.max(1, serviceNanos * queueing * (0.5 + random.nextExponential()));
      return WindowSample.ofCall(rtt, inFlight, random.nextDouble() < dropRate);
    }
  }

  private static void compare(ConcurrencyLimit ours, AbstractLimit theirs, long seed) {
    Service service = new Service(SeededRandom.of(seed));
    int changes = 0;
    for (int i = 0; i < SAMPLES; i++) {
      int before = ours.limit();
      WindowSample sample = service.next(before);

      theirs.onSample(i, sample.rttNanos(), sample.maxInFlight(), sample.dropped());
      int after = ours.update(sample);

      assertThat(after).as("seed %d, sample %d %s", seed, i, sample).isEqualTo(theirs.getLimit());
      changes += after == before ? 0 : 1;
    }
    // Otherwise nothing has been compared.
    assertThat(changes).isGreaterThan(SAMPLES / 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aimdMatchesNetflixsImplementation(long seed) {
    compare(
        ConcurrencyLimit.aimd().minLimit(20).maxLatency(Duration.ofMillis(50)).build(),
        AIMDLimit.newBuilder().timeout(50, TimeUnit.MILLISECONDS).build(),
        seed);
  }
}
