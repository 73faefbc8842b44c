package io.ashlar.resilience.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the limiters with models that count in exact fractions, and checks the documented
 * bounds.
 */
@Tag("generated")
class LimiterModelTest {
  private static final int STEPS = 300;

  private final VirtualTime clock = new VirtualTime();

  private record Grant(long nanos, long permits) {}

  /**
   * A bucket as a number of tokens, which is negative while there are reservations. One permit is
   * as many tokens as the period has nanoseconds.
   */
  private static final class Tokens {
    private final Rate rate;
    private final long burst;
    private long tokens;
    private long asOf;

    Tokens(Rate rate, long burst, long now) {
      this.rate = rate;
      this.burst = burst;
      this.tokens = burst * rate.period().toNanos();
      this.asOf = now;
    }

    long waitFor(long permits, long now) {
      long period = rate.period().toNanos();
      tokens = Math.min(burst * period, tokens + (now - asOf) * rate.permits());
      asOf = now;
      return Math.max(0, -Math.floorDiv(tokens - permits * period, rate.permits()));
    }

    void take(long permits) {
      tokens -= permits * rate.period().toNanos();
    }
  }

  private static Rate rate(SeededRandom random) {
    return Rate.of(random.nextInt(1, 20), Duration.ofNanos(random.nextLong(1_000, 3_000_000_000L)));
  }

  private static long grantedIn(List<Grant> grants, long from, long to) {
    return grants.stream()
        .filter(grant -> grant.nanos - from > 0 && grant.nanos - to <= 0)
        .mapToLong(Grant::permits)
        .sum();
  }

  private static long logWait(List<Grant> grants, Rate rate, long permits, long now) {
    long period = rate.period().toNanos();
    long first = grants.isEmpty() ? 0 : Math.max(grants.get(grants.size() - 1).nanos - now, 0);
    return LongStream.concat(
            LongStream.of(first), grants.stream().mapToLong(grant -> grant.nanos + period - now))
        .filter(wait -> wait >= first)
        .filter(
            wait -> grantedIn(grants, now + wait - period, now + wait) + permits <= rate.permits())
        .findFirst()
        .orElseThrow();
  }

  @Seeds(60)
  void reservesTheEarliestMomentThatKeepsTheBound(SeededRandom random) {
    clock.set(random.nextBoolean() ? random.nextLong() : Long.MAX_VALUE - 1_000_000);
    Rate rate = rate(random);
    long period = rate.period().toNanos();
    int size = random.nextInt(1, 10);
    for (Limit limit :
        List.of(
            Limit.tokenBucket(rate, size), Limit.leakyBucket(rate, size), Limit.slidingLog(rate))) {
      RateLimiter limiter = RateLimiter.builder(limit).ticker(clock).build();
      boolean isLeaky = limit.equals(Limit.leakyBucket(rate, size));
      long burst = isLeaky ? 1 : size;
      Tokens model = new Tokens(rate, burst, clock.now());
      List<Grant> grants = new ArrayList<>();
      long rejected = 0;
      for (int step = 0; step < STEPS; step++) {
        clock.advance(
            random.nextInt(3) > 0 ? 0 : random.nextLong(period * (step % 50 == 0 ? 40 : 1) / 2));
        long now = clock.now();
        long permits = random.nextLong(1, 1 + (limit.isSlidingLog() ? rate.permits() : burst));
        long maxWait = random.nextBoolean() ? 0 : random.nextLong(2 * period);
        long wait =
            limit.isSlidingLog()
                ? logWait(grants, rate, permits, now)
                : model.waitFor(permits, now);
        boolean overflows = isLeaky && (wait - 1) * rate.permits() >= size * period;

        assertThat(limiter.availablePermits() >= permits)
            .as("%s, step %d", limit, step)
            .isEqualTo(wait == 0);
        if (wait > maxWait || overflows) {
          rejected++;
          assertThatThrownBy(() -> limiter.reserve(permits, Duration.ofNanos(maxWait)))
              .isInstanceOfSatisfying(
                  RateLimitedException.class, e -> assertThat(e.retryAfterNanos()).isEqualTo(wait));
        } else {
          assertThat(limiter.reserve(permits, Duration.ofNanos(maxWait))).hasNanos(wait);
          model.take(permits);
          grants.add(new Grant(now + wait, permits));
          assertThat(grantedIn(grants, now + wait - period, now + wait))
              .isLessThanOrEqualTo(rate.permits() + (limit.isSlidingLog() ? 0 : burst));
        }
      }
      assertThat(grants).isNotEmpty();
      assertThat(limiter.rejected()).isEqualTo(rejected).isPositive();
      assertThatThrownBy(() -> limiter.reserve(100, Duration.ofDays(1)))
          .hasMessageContaining("retryAfter=never");
    }
  }

  /** More keys than the capacity come and go, but never more than the capacity are busy. */
  @Seeds(30)
  void keepsTheLimitOfEachKey(SeededRandom random) {
    Rate rate = rate(random);
    long burst = random.nextBoolean() ? random.nextInt(1, 5) : random.nextInt(1, 1_000_000);
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(rate, burst))
            .capacity(8)
            .seeds(random)
            .ticker(clock)
            .build();
    Map<Long, Tokens> model = new HashMap<>();
    for (int step = 0; step < STEPS; step++) {
      clock.advance(
          step % 30 == 0
              ? rate.period().toNanos() * burst
              : random.nextLong(rate.period().toNanos()) / 50);
      long key = step / 30 * 5 + random.nextInt(8);
      long permits = random.nextLong(1, burst + 1);
      Tokens tokens = model.computeIfAbsent(key, unused -> new Tokens(rate, burst, clock.now()));
      long wait = tokens.waitFor(permits, clock.now());

      assertThat(
              key % 2 == 0
                  ? limiter.request(key, permits, limiter.now())
                  : limiter.request("user " + key, permits, limiter.now()))
          .isEqualTo(wait);
      tokens.take(wait == 0 ? permits : 0);
    }
    assertThat(limiter.rejected()).isPositive();
    assertThat(limiter.forgottenKeys()).isZero();
  }

  @Seeds(30)
  void changedLimitNeitherForgivesPermitsNorMovesReservations(SeededRandom random) {
    Rate rate = rate(random);
    Limit before = Limit.tokenBucket(rate, 5);
    Limit after = Limit.tokenBucket(rate(random), 8);
    RateLimiter limiter = RateLimiter.builder(before).ticker(clock).build();
    KeyedLimiter keyed = KeyedLimiter.builder(before).ticker(clock).build();
    int taken = random.nextInt(1, 10);
    Duration last = Duration.ZERO;
    for (int i = 0; i < taken; i++) {
      last = limiter.reserve(1, Duration.ofDays(1));
      assertThat(keyed.tryAcquire("a")).isEqualTo(i < 5);
    }

    limiter.setLimit(after);
    keyed.setLimit(after);

    assertThat(limiter.availablePermits()).isEqualTo(taken > 5 ? 0 : 8 - taken);
    assertThat(limiter.reserve(1, Duration.ofDays(1))).isGreaterThanOrEqualTo(last);
    assertThat(keyed.request("a", 8 - Math.min(taken, 5), clock.now())).isZero();
    assertThatThrownBy(() -> keyed.acquire("a")).isInstanceOf(RateLimitedException.class);
    assertThat(keyed.request("b", 8, clock.now())).isZero();
  }

  @Test
  void changedLogKeepsItsGrants() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.slidingLog(Rate.perSecond(2))).ticker(clock).build();
    limiter.acquire(2, Duration.ZERO);

    limiter.setLimit(Limit.slidingLog(Rate.perSecond(3)));

    assertThat(limiter.availablePermits()).isOne();
    assertThatThrownBy(() -> limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1), 1)))
        .hasMessageEndingWith("build a new limiter");
  }

  @Test
  void clockThatMovesBackwardGrantsNothingTwice() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 2)).ticker(clock).build();
    limiter.acquire();

    clock.advance(Duration.ofHours(-1));
    assertThat(limiter.tryAcquire()).isTrue();
    clock.advance(Duration.ofHours(1));

    assertThat(limiter.tryAcquire()).isFalse();
  }

  @Test
  void veryFineRateSurvivesYearsOfSilence() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(2_000_000_011), 3))
            .ticker(clock)
            .build();
    for (int years = 1; years < 20; years++) {
      assertThat(limiter.tryAcquire(3)).isTrue();
      assertThat(limiter.tryAcquire()).isFalse();
      clock.advance(Duration.ofDays(365L * years));
    }
  }

  @Test
  void waitingCallerProceedsAtItsMomentOrIsInterrupted() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.leakyBucket(Rate.perSecond(1_000), 5)).ticker(clock).build();
    limiter.acquire();
    RateLimiter hourly =
        RateLimiter.builder(Limit.leakyBucket(Rate.of(1, Duration.ofHours(1)), 5))
            .ticker(clock)
            .build();
    hourly.acquire();
    Background<Long> interrupted = Background.run(() -> hourly.call(clock::now)).awaitBlocked();
    long moment = System.nanoTime() + Duration.ofMillis(1).toNanos(); // A wait takes real time.

    LockSupport.unpark(Thread.currentThread()); // A spurious wake-up must not shorten it.
    long proceeded = limiter.call(System::nanoTime);
    interrupted.interrupt();

    assertThat(proceeded - moment).isNotNegative();
    assertThat(interrupted.failure()).isInstanceOf(CallAbandonedException.class);
    assertThatThrownBy(
            () -> Deadline.after(Duration.ofNanos(1), clock).call(() -> limiter.call(() -> 1)))
        .isInstanceOf(RateLimitedException.class);
  }

  @Test
  void rejectsInvalidOptions() {
    Rate rate = Rate.perSecond(1);
    Limit limit = Limit.tokenBucket(rate, 1);
    List<Runnable> mistakes =
        List.of(
            () -> Rate.perSecond(0),
            () -> Rate.of(1, Duration.ZERO),
            () -> Rate.of(1, Duration.ofSeconds(-1)),
            () -> Rate.of(1, Duration.ofDays(40_000)),
            () -> Limit.tokenBucket(rate, 0),
            () -> Limit.leakyBucket(rate, -1),
            () -> Limit.slidingLog(Rate.perSecond(2_000_000)),
            () -> RateLimiter.of(Limit.tokenBucket(rate, Long.MAX_VALUE)),
            () -> RateLimiter.of(limit).tryAcquire(0),
            () -> RateLimiter.builder(limit).name(" "),
            () -> KeyedLimiter.builder(limit).capacity(0),
            () -> KeyedLimiter.builder(limit).capacity(Integer.MAX_VALUE),
            () -> KeyedLimiter.builder(Limit.leakyBucket(rate, 1)).build());

    assertThat(mistakes)
        .allSatisfy(mistake ->
            assertThatThrownBy(mistake::run).isInstanceOf(IllegalArgumentException.class));
    assertThat(limit)
        .isEqualTo(Limit.tokenBucket(rate, 1))
        .hasSameHashCodeAs(Limit.tokenBucket(rate, 1))
        .isNotIn(
            rate,
            Limit.tokenBucket(rate, 2),
            Limit.leakyBucket(rate, 1),
            Limit.tokenBucket(Rate.perMinute(1), 1));
  }
}
