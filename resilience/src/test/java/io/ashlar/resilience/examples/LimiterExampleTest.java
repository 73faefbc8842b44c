package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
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
  void grantsThePermitsOfAWholePeriodAtOnce() {
    RateLimiter limiter = RateLimiter.of(3, Duration.ofDays(1));

    assertThat(limiter.tryAcquire(3)).isTrue();
    assertThat(limiter.tryAcquire()).isFalse();
  }

  @Test
  void grantsABurstAndThenTheRate() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 3))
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
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 1))
            .name("mail")
            .ticker(nanos::get)
            .build();
    limiter.acquire();
    nanos.addAndGet(Duration.ofMillis(30).toNanos());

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
        RateLimiter.builder(Limit.leakyBucket(Rate.perSecond(4), 10)).ticker(nanos::get).build();
    List<Long> millis = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      millis.add(
          limiter.reserve(1, Duration.ofSeconds(1)).toMillis()); // acquire() sleeps this long
    }

    assertThat(millis).containsExactly(0L, 250L, 500L, 750L);
  }

  @Test
  void slidingLogNeverExceedsItsLimitInAnyWindow() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.slidingLog(Rate.perMinute(15))).ticker(nanos::get).build();

    assertThat(limiter.tryAcquire(10)).isTrue();
    nanos.addAndGet(Duration.ofSeconds(59).toNanos());
    assertThat(limiter.tryAcquire(6)).isFalse();
    assertThat(limiter.tryAcquire(5)).isTrue();

    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(limiter.availablePermits()).isEqualTo(10);
    assertThat(limiter).hasToString("RateLimiter[name=limiter, limit=sliding log 15/PT1M]");
  }

  @Test
  void nestedLimitersEnforceABurstLimitAndAQuota() {
    RateLimiter smooth =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1))
            .name("smooth")
            .ticker(nanos::get)
            .build();
    RateLimiter quota =
        RateLimiter.builder(Limit.slidingLog(Rate.perMinute(2)))
            .name("quota")
            .ticker(nanos::get)
            .build();
    Guard search = smooth.around(quota);

    search.call(() -> "first");
    assertThatThrownBy(() -> search.call(() -> "too soon")).hasMessageContaining("smooth");
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    search.call(() -> "second");
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThatThrownBy(() -> search.call(() -> "one too many")).hasMessageContaining("quota");
  }

  @Test
  void limitsEachAddress() {
    // snippet: keyed
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perMinute(10), 10)).capacity(1_000_000).build();

    boolean granted = limiter.tryAcquire("192.0.2.7");
    // end

    assertThat(granted).isTrue();
    for (int more = 0; more < 9; more++) {
      assertThat(limiter.tryAcquire("192.0.2.7")).isTrue();
    }
    assertThat(limiter.tryAcquire("192.0.2.7")).isFalse();
    assertThat(limiter.tryAcquire("192.0.2.8")).isTrue();
    assertThat(limiter)
        .hasToString("KeyedLimiter[name=limiter, limit=token bucket 10/PT1M burst 10]");
  }

  @Test
  void tellsAClientHowManyRequestsItHasLeft() {
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, Duration.ofDays(1)), 10))
            .capacity(1)
            .build();

    // snippet: remaining
    boolean granted = limiter.tryAcquire("ann");
    String header = "RateLimit: \"default\";r=" + limiter.availablePermits("ann");
    // end

    assertThat(granted).isTrue();
    assertThat(header).endsWith(";r=9");
    for (long stranger = 0; stranger < 1_000; stranger++) {
      assertThat(limiter.availablePermits(stranger)).isEqualTo(10);
    }
    assertThat(limiter.availablePermits("ann")).isEqualTo(9);
    assertThat(limiter.forgottenKeys()).isZero();
  }
}
