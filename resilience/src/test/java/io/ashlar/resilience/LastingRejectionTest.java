package io.ashlar.resilience;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.adaptive.ConcurrencyLimit;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.fallback.Fallback;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One passing event must not make a guard reject calls to a healthy service for long. */
class LastingRejectionTest {
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void lostResponseBehindASharedFutureHoldsOnlyOnePermit() {
    TimeLimiter timeLimiter = TimeLimiter.of(Duration.ofMillis(1));
    CompletableFuture<String> token =
        Fallback.<String>builder()
            .toValue("token")
            .build()
            .callAsync(() -> timeLimiter.callAsync(() -> new CompletableFuture<String>()));
    assertThat(token).succeedsWithin(Duration.ofMinutes(1));
    Bulkhead bulkhead = Bulkhead.builder(2).build();

    for (int call = 0; call < 5; call++) {
      assertThat(bulkhead.callAsync(() -> token.thenCompose(any -> completedFuture("ok"))))
          .isCompletedWithValue("ok");
      assertThat(bulkhead.callAsync(() -> token)).isCompletedWithValue("token");
    }
  }

  @Test
  void oneFastResponseDoesNotLowerTheLimitOfASlowService() {
    AdaptiveBulkhead bulkhead =
        AdaptiveBulkhead.builder(ConcurrencyLimit.aimd().build()).ticker(nanos::get).build();
    burst(bulkhead, 15, Duration.ofSeconds(8));
    burst(bulkhead, 1, Duration.ofMillis(10));

    for (int round = 0; round < 200; round++) {
      assertThat(burst(bulkhead, 15, Duration.ofSeconds(8))).isEqualTo(15);
    }
  }

  @Test
  void mildSpikeInLightTrafficDoesNotLowerTheLimit() {
    AdaptiveBulkhead bulkhead =
        AdaptiveBulkhead.builder(ConcurrencyLimit.shortQueue())
            .window(Duration.ofMillis(200), Duration.ofSeconds(1))
            .minimumSamples(50)
            .ticker(nanos::get)
            .build();

    for (int round = 0; round < 100; round++) {
      int admitted =
          round >= 30 && round < 36
              ? burst(bulkhead, 25, Duration.ofMillis(200))
              : burst(bulkhead, 15, Duration.ofMillis(100));
      assertThat(admitted).isGreaterThanOrEqualTo(15);
      nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    }
  }

  /** Makes concurrent calls that succeed, and returns how many were admitted. */
  private int burst(AdaptiveBulkhead bulkhead, int calls, Duration latency) {
    long[] permits =
        LongStream.generate(bulkhead::tryAcquire)
            .limit(calls)
            .filter(permit -> permit != 0)
            .toArray();
    nanos.addAndGet(latency.toNanos());
    for (long permit : permits) {
      bulkhead.release(permit, Outcome.SUCCESS);
    }
    return permits.length;
  }
}
