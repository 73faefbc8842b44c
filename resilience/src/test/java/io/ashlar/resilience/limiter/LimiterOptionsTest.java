package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Checks that an invalid option is rejected immediately, with its value in the message. */
class LimiterOptionsTest {
  private static final Rate RATE = Rate.perMinute(60);

  private static void assertRejected(String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void rejectionNamesTheWaitOfItsCaller() {
    RateLimiter limiter = RateLimiter.of(Limit.tokenBucket(Rate.perSecond(1), 50));

    assertThatThrownBy(() -> limiter.acquire(51, Duration.ofMillis(10)))
        .hasMessageContaining("permits=51, retryAfter=never, maxWait=PT0.01S");
  }

  @Test
  void rejectsInvalidRates() {
    assertRejected("permits=0, must be >= 1", () -> Rate.perSecond(0));
    assertRejected("period=PT0S", () -> Rate.of(1, Duration.ZERO));
    assertRejected("period=PT-1S", () -> Rate.of(1, Duration.ofSeconds(-1)));
    assertRejected("period=", () -> Rate.of(1, Duration.ofDays(40_000)));
    assertThatThrownBy(() -> Rate.of(1, null)).hasMessage("period");
  }

  @Test
  void rejectsInvalidBucketSizes() {
    assertRejected("burst=0", () -> RateLimiter.builder().limit(Limit.tokenBucket(RATE, 0)));
    assertRejected("burst=0", () -> Limit.tokenBucket(RATE, 0));
    assertRejected("capacity=-1", () -> RateLimiter.builder().limit(Limit.leakyBucket(RATE, -1)));
  }

  @Test
  void rejectsInvalidWindows() {
    assertRejected("slices=0", () -> Limit.slidingWindow(RATE, 0));
    assertRejected("slices=10001", () -> Limit.slidingWindow(RATE, 10_001));
    assertRejected("slices=5", () -> Limit.slidingWindow(Rate.of(1, Duration.ofNanos(4)), 5));
    assertRejected("permits=1048577", () -> Limit.slidingLog(Rate.perSecond(1_048_577)));
    assertThatThrownBy(() -> RateLimiter.builder().build())
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void rejectsUnsupportedLimits() {
    Limit bucket = Limit.tokenBucket(RATE, 5);
    RateLimiter limiter = RateLimiter.of(bucket);

    assertRejected("limits=[]", () -> limiter.setLimits());
    assertRejected("limits=[fixed window", () -> limiter.setLimits(Limit.fixedWindow(RATE)));
    assertRejected("limits=[token", () -> limiter.setLimits(bucket, bucket));
  }

  @Test
  void comparesLimits() {
    Limit bucket = Limit.tokenBucket(RATE, 5);

    assertThat(bucket)
        .isEqualTo(Limit.tokenBucket(RATE, 5))
        .hasSameHashCodeAs(Limit.tokenBucket(RATE, 5))
        .isNotEqualTo(Limit.tokenBucket(RATE, 6))
        .isNotEqualTo(Limit.tokenBucket(Rate.perSecond(60), 5))
        .isNotEqualTo(Limit.leakyBucket(RATE, 5))
        .isNotEqualTo("another type");
  }

  @Test
  void rejectsABlankName() {
    assertRejected(
        "name=\" \"",
        () -> RateLimiter.builder().limit(Limit.tokenBucket(RATE, RATE.permits())).name(" "));
    assertRejected(
        "name=\"\"", () -> RateLimiter.builder().limit(Limit.leakyBucket(RATE, 100)).name(""));
    assertRejected("name=\"\"", () -> RateLimiter.builder().name(""));
  }

  @Test
  void rejectsNull() {
    assertThatThrownBy(() -> Limit.tokenBucket(null, 1)).hasMessage("rate");
    assertThatThrownBy(() -> RateLimiter.builder().limit(Limit.leakyBucket(null, 100)))
        .hasMessage("rate");
    assertThatThrownBy(
            () -> RateLimiter.builder().limit(Limit.tokenBucket(RATE, RATE.permits())).ticker(null))
        .hasMessage("ticker");
    assertThatThrownBy(() -> RateLimiter.builder().limit(Limit.leakyBucket(RATE, 100)).ticker(null))
        .hasMessage("ticker");
    assertThatThrownBy(() -> RateLimiter.builder().ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> RateLimiter.builder().limit(null)).hasMessage("limit");
    assertThatThrownBy(() -> Limit.fixedWindow(null)).hasMessage("rate");
    assertThatThrownBy(() ->
            RateLimiter.builder()
                .limit(Limit.tokenBucket(RATE, RATE.permits()))
                .build()
                .acquire(1, null))
        .hasMessage("maxWait");
  }

  @Test
  void toStringDescribesTheLimits() {
    assertThat(RateLimiter.builder().limit(Limit.tokenBucket(RATE, 5)).name("a").build())
        .hasToString("RateLimiter[name=a, limits=[token bucket 60/PT1M burst 5]]");
    assertThat(RateLimiter.builder().limit(Limit.leakyBucket(RATE, 5)).name("b").build())
        .hasToString("RateLimiter[name=b, limits=[leaky bucket 60/PT1M capacity 5]]");
    assertThat(Limit.fixedWindow(RATE)).hasToString("fixed window 60/PT1M");
    assertThat(Limit.slidingLog(RATE)).hasToString("sliding log 60/PT1M");
    assertThat(Limit.slidingLog(RATE).rate()).isEqualTo(RATE);
    assertThat(RateLimiter.builder().limit(Limit.leakyBucket(RATE, 100)).name("b").build().name())
        .isEqualTo("b");
    assertThat(RateLimiter.builder().name("c").limit(Limit.fixedWindow(RATE)).build().name())
        .isEqualTo("c");
  }

  @Test
  void usesTheLockFreeLimiterForASingleBucket() {
    RateLimiter limiter = RateLimiter.builder().limit(Limit.tokenBucket(RATE, 3)).build();

    assertThat(limiter).isInstanceOf(SingleLimiter.class);
    assertThat(limiter.tryAcquire(3)).isTrue();
  }

  /** A unit as fine as fits, rounded so that it never grants too much. */
  @Test
  void roundsAnUnrepresentableRateDown() {
    Rate odd = Rate.of(999_999_937, Duration.ofDays(1));

    EmissionInterval spacing = EmissionInterval.of(odd, 999_999_937);

    double exact = (double) odd.periodNanos() / odd.permits();
    double counted = (double) spacing.units() / spacing.unitsPerNano();
    assertThat(counted).isBetween(exact, exact * (1 + 1e-9));
    assertThat(Math.multiplyHigh(spacing.units(), 999_999_937)).isZero();
    assertRejected(
        "rate=", () -> EmissionInterval.of(Rate.of(4_294_967_291L, Duration.ofDays(1)), 1L << 45));
  }

  @Test
  void formatsAnInfiniteRetryAfterAsNever() {
    RateLimitedException never = new RateLimitedException("a", 5, RateLimiter.NEVER);

    assertThat(never).hasMessage("rate limiter a rejected the call, permits=5, retryAfter=never");
    assertThat(never.retryAfterNanos()).isEqualTo(Long.MAX_VALUE);
  }
}
