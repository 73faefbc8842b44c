package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The most common uses of a rate limiter. Begin reading here. */
@Tag("jdk")
class LimiterExampleTest {
  /** The time in these tests, which passes only when a test advances it. */
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void grantsABurstAndThenTheRate() {
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(10), 3))
            .name("mail")
            .ticker(nanos::get)
            .build();

    assertThat(limiter.tryAcquire(3)).isTrue();
    assertThat(limiter.tryAcquire()).isFalse();
    nanos.addAndGet(Duration.ofMillis(100).toNanos());
    assertThat(limiter.tryAcquire()).isTrue();
    assertThat(limiter.tryAcquire()).isFalse();
  }

  @Test
  void rejectionSaysWhenToRetry() {
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(10), 1))
            .name("mail")
            .ticker(nanos::get)
            .build();
    limiter.acquire();
    nanos.addAndGet(Duration.ofMillis(30).toNanos());

    assertThat(limiter.estimate(1)).isEqualTo(Duration.ofMillis(70));
    assertThatThrownBy(limiter::acquire)
        .isInstanceOfSatisfying(
            RateLimitedException.class,
            rejection -> {
              assertThat(rejection.name()).isEqualTo("mail");
              assertThat(rejection.permits()).isEqualTo(1);
              assertThat(rejection.retryAfter()).isEqualTo(Duration.ofMillis(70));
              assertThat(rejection.getStackTrace()).isEmpty();
            })
        .hasMessage(
            "rate limiter mail rejected the call, permits=1, retryAfter=PT0.07S, maxWait=PT0S");
  }

  @Test
  void leakyBucketSpacesCallsEvenly() {
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.leakyBucket(Rate.perSecond(4), 10))
            .ticker(nanos::get)
            .build();
    List<Long> millis = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      nanos.addAndGet(limiter.estimate(1).toNanos()); // acquire(1, maxWait) would wait this long
      assertThat(limiter.tryAcquire()).isTrue();
      millis.add(nanos.get() / 1_000_000);
    }

    assertThat(millis).containsExactly(0L, 250L, 500L, 750L);
  }

  @Test
  void enforcesSeveralLimitsTogether() {
    // snippet: limits
    RateLimiterBuilder builder =
        RateLimiter.builder()
            .name("search")
            .limit(Limit.tokenBucket(Rate.perSecond(10), 10))
            .limit(Limit.slidingWindow(Rate.of(15, Duration.ofMinutes(1)))); // never more
    // end
    RateLimiter limiter = builder.ticker(nanos::get).build();

    assertThat(limiter.tryAcquire(10)).isTrue();
    assertThat(limiter.tryAcquire(5)).isFalse();
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(limiter.tryAcquire(6)).isFalse();
    assertThat(limiter.tryAcquire(5)).isTrue();
    assertThat(limiter)
        .hasToString(
            "RateLimiter[name=search, limits=[token bucket 10/PT1S burst 10, "
                + "sliding window 15/PT1M in 64 slices]]");
  }

  @Test
  void refundsUnusedPermits() {
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(10), 10))
            .ticker(nanos::get)
            .build();
    limiter.tryAcquire(8);

    limiter.refund(3);

    assertThat(limiter.availablePermits()).isEqualTo(5);
  }
}
