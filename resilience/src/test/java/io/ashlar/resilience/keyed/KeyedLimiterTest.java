package io.ashlar.resilience.keyed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many keys, each with its limit. */
@Tag("jdk")
class KeyedLimiterTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final VirtualTime clock = new VirtualTime();

  private KeyedLimiter limiter(Rate rate, long burst, int capacity) {
    return KeyedLimiter.builder(Limit.tokenBucket(rate, burst))
        .strict()
        .capacity(capacity)
        .ticker(clock)
        .seeds(SeededRandom.of(5))
        .build();
  }

  @Test
  void limitsEachOfAMillionKeys() {
    // snippet: keyed
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 10))
            .strict()
            .capacity(1_000_000)
            .build();

    boolean granted = limiter.tryAcquire("192.0.2.7");
    // end

    assertThat(granted).isTrue();
    assertThat(limiter.tryAcquire("192.0.2.8")).isTrue();
    assertThat(limiter.table().bytes()).isEqualTo(1 << 24);
  }

  @Test
  void givesEachKeyItsOwnBucket() {
    KeyedLimiter limiter = limiter(Rate.perSecond(10), 2, 1_000);

    assertThat(limiter.tryAcquire("Ann")).isTrue();
    assertThat(limiter.tryAcquire("Ann")).isTrue();
    assertThat(limiter.tryAcquire("Ann")).isFalse();
    assertThat(limiter.tryAcquire("Bob")).isTrue();
    assertThat(limiter.tryAcquire(new StringBuilder("Ann"))).isFalse();
    clock.advance(SECOND / 10 + SECOND / 1_000);
    assertThat(limiter.tryAcquire("Ann")).isTrue();
    assertThat(limiter.tryAcquire("Ann")).isFalse();
  }

  @Test
  void reportsRetryAfter() {
    KeyedLimiter limiter = limiter(Rate.perSecond(10), 2, 1_000);
    limiter.request(7, 2, clock.now());

    long wait = limiter.request(7, 1, clock.now());

    assertThat(wait).isBetween(SECOND / 10, SECOND / 10 + SECOND / 10_000);
    assertThat(limiter.request(7, 1, clock.now() + wait)).isZero();
    assertThat(limiter.request(7, 3, clock.now())).isEqualTo(RateLimiter.NEVER);
    assertThatThrownBy(() -> limiter.request(7, 0, clock.now()))
        .hasMessage("permits=0, must be >= 1");
  }

  @Test
  void listsTheTopConsumers() {
    KeyedLimiter limiter = limiter(Rate.perSecond(10), 10, 1_000);
    limiter.request("a", 3, clock.now());
    limiter.request("b", 9, clock.now());
    limiter.request("c", 6, clock.now());

    List<KeyUsage> two = limiter.topConsumers(2);

    assertThat(two)
        .containsExactly(
            new KeyUsage(limiter.fingerprint("b"), 9), new KeyUsage(limiter.fingerprint("c"), 6));
    clock.advance(2 * SECOND);
    assertThat(limiter.topConsumers(2)).isEmpty();
    assertThatThrownBy(() -> limiter.topConsumers(0)).hasMessage("most=0, must be >= 1");
  }

  /** With space for all, each key has the results of a bucket in a map. */
  @Seeds(100)
  void agreesWithAMapOfBuckets(SeededRandom random) {
    Rate rate = Rate.of(1 + random.nextInt(100), Duration.ofMillis(1 + random.nextInt(5_000)));
    long burst = 1 + random.nextInt(20);
    KeyedLimiter limiter = limiter(rate, burst, 1_000);
    TickScale ticks = TickScale.of(rate, burst);
    long origin = clock.now();
    Map<Integer, Long> ends = new HashMap<>();
    double spacing = (double) rate.period().toNanos() / rate.permits();

    for (int i = 0; i < 2_000; i++) {
      clock.advance((long) (random.nextExponential() * spacing / 5));
      if (random.nextInt(300) == 0) {
        clock.advance(Duration.ofDays(random.nextInt(2_000)).toNanos());
      }
      int key = random.nextInt(30);
      long permits = 1 + random.nextInt((int) burst);
      long now = ticks.at(clock.now() - origin);

      long end = Math.max(ends.getOrDefault(key, now), now) + permits * ticks.perPermit();
      long wait = Math.max(end - now - burst * ticks.perPermit(), 0);
      assertThat(limiter.request(key, permits, clock.now())).isEqualTo(ticks.toNanos(wait));
      if (wait == 0) {
        ends.put(key, end);
      }
    }
    assertThat(limiter.table().fault()).isNull();
  }

  /**
   * A table of one set, and thrice as many keys as it has cells: each alone keeps its limit in any
   * time. Red when a cell in debt is given to another key, or a newcomer begins without the debt of
   * the last cell.
   */
  @Seeds(100)
  void keepsEachKeysLimitInATableThatIsTooSmall(SeededRandom random) {
    long burst = 1 + random.nextInt(5);
    Rate rate = Rate.perSecond(10);
    KeyedLimiter limiter = limiter(rate, burst, 1);
    int keys = 21;
    long[][] grants = new long[keys][4_000];
    int[] sizes = new int[keys];

    for (int i = 0; i < 4_000; i++) {
      clock.advance((long) (random.nextExponential() * SECOND / 100));
      int key = random.nextInt(random.nextBoolean() ? keys : 3);
      if (limiter.tryAcquire(key)) {
        grants[key][sizes[key]++] = clock.now();
      }
    }

    long tick = 1L << TickScale.of(rate, burst).shift();
    for (int key = 0; key < keys; key++) {
      for (int first = 0; first < sizes[key]; first++) {
        int to = Math.min(sizes[key], first + 30);
        for (int last = first; last < to; last++) {
          double most = burst + (grants[key][last] - grants[key][first] + tick) * 10.0 / SECOND;
          assertThat((double) (last - first + 1)).isLessThanOrEqualTo(most);
        }
      }
    }
    assertThat(limiter.table().fault()).isNull();
  }

  /**
   * Users of a tenant: each has its limit and all have the tenant's, and a rejection by one of the
   * two takes nothing from the other. Red when the parent is charged before the key is asked.
   */
  @Test
  void parentLimitsAllKeysTogether() {
    RateLimiter tenant =
        RateLimiter.builder().limit(Limit.tokenBucket(Rate.perSecond(10), 5)).ticker(clock).build();
    KeyedLimiter users =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 3))
            .ticker(clock)
            .within(tenant)
            .build();

    assertThat(users.request("Ann", 3, clock.now())).isZero();
    assertThat(users.request("Ann", 1, clock.now())).isPositive();
    assertThat(tenant.availablePermits()).isEqualTo(2);
    assertThat(users.request("Bob", 3, clock.now())).isEqualTo(SECOND / 10);
    assertThat(users.topConsumers(2)).extracting(KeyUsage::permits).containsExactly(3.0);
    assertThat(users.request("Bob", 2, clock.now())).isZero();
    assertThat(users.request("Bob", 4, clock.now())).isEqualTo(RateLimiter.NEVER);
  }

  /** The share of keys that share, when there are as many as were planned for, and half as many. */
  @Test
  void hasRoomForAsManyKeysAsItWasBuiltFor() {
    KeyedLimiter full = limiter(Rate.perSecond(1), 2, 65_536);
    KeyedLimiter half = limiter(Rate.perSecond(1), 2, 65_536);

    for (int key = 0; key < 65_536; key++) {
      full.tryAcquire(key);
      if (key % 2 == 0) {
        half.tryAcquire(key);
      }
    }

    assertThat(full.overflowRequests()).isBetween(65_536L / 100, 65_536L / 40);
    assertThat(half.overflowRequests()).isLessThan(65_536L / 2_000);
    assertThat(full.table().bytes()).isEqualTo(1 << 20);
  }

  @Test
  void treatsABackwardClockAsStopped() {
    KeyedLimiter limiter = limiter(Rate.perSecond(10), 2, 100);
    assertThat(limiter.request("a", 2, clock.now())).isZero();
    clock.advance(5 * SECOND);
    assertThat(limiter.request("a", 2, clock.now())).isZero();

    clock.advance(-5 * SECOND);

    assertThat(limiter.tryAcquire("a")).isFalse();
    assertThat(limiter.request("b", 2, clock.now())).isZero();
    assertThat(limiter.tryAcquire("b")).isFalse();
    clock.advance(6 * SECOND);
    assertThat(limiter.request("a", 2, clock.now())).isZero();
  }

  /** Red when more is given back than was taken, or nothing to the parent. */
  @Test
  void refundsUnusedPermits() {
    RateLimiter tenant =
        RateLimiter.builder().limit(Limit.tokenBucket(Rate.perSecond(1), 5)).ticker(clock).build();
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 3))
            .ticker(clock)
            .within(tenant)
            .build();
    limiter.request(7, 3, clock.now());

    limiter.refund(7, 2);

    assertThat(tenant.availablePermits()).isEqualTo(4);
    assertThat(limiter.request(7, 3, clock.now())).isPositive();
    assertThat(limiter.request(7, 2, clock.now())).isZero();
    limiter.refund(7, 99);
    assertThat(limiter.request(7, 4, clock.now())).isEqualTo(RateLimiter.NEVER);
    assertThat(limiter.request(7, 3, clock.now())).isZero();
    limiter.refund("nobody", 1);
    assertThat(limiter.rejected()).isEqualTo(2);
    limiter.acquire("Ann");
    limiter.request("Ann", 2, clock.now());
    assertThatThrownBy(() -> limiter.acquire("Ann")).isInstanceOf(RateLimitedException.class);
    assertThatThrownBy(() -> limiter.refund(7, 0)).hasMessage("permits=0, must be >= 1");
  }

  /** Red when a key in debt begins again, or when the burst is that of before. */
  @Test
  void changingTheLimitPreservesUsage() {
    KeyedLimiter limiter = limiter(Rate.perSecond(10), 10, 1_000);
    limiter.request(1, 10, clock.now());
    limiter.request(2, 5, clock.now());

    limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1), 2));

    assertThat(limiter)
        .hasToString("KeyedLimiter[name=limiter, limit=token bucket 1/PT1S burst 2]");
    assertThat(limiter.request(3, 3, clock.now())).isEqualTo(RateLimiter.NEVER);
    assertThat(limiter.request(3, 2, clock.now())).isZero();
    assertThat(limiter.tryAcquire(3)).as("a longer debt than any before").isFalse();
    assertThat(limiter.request(1, 2, clock.now())).as("a second owed").isPositive();
    assertThat(limiter.request(2, 1, clock.now())).as("half a second owed").isZero();
    clock.advance(SECOND + SECOND / 1_000);
    assertThat(limiter.request(1, 2, clock.now())).isZero();
    limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1_000), 100));
    assertThat(limiter.request(4, 100, clock.now())).isZero();
    assertThat(limiter.tryAcquire(4)).isFalse();
  }

  /** Threads read the clock, and reach the limiter only after later requests have been served. */
  @Test
  void delayedRequestsDoNotRefillABucket() {
    KeyedLimiter limiter = limiter(Rate.perSecond(1_000), 1_000, 1);
    long earlier = clock.now();
    clock.advance(SECOND / 10);

    for (long key = 0; key < KeyedTable.SET; key++) { // The last key gets the shared bucket.
      assertThat(limiter.request(key, 1_000, clock.now())).isZero();
      assertThat(limiter.request(key, 1, earlier)).isPositive();
      assertThat(limiter.tryAcquire(key)).isFalse();
    }
  }

  /** Exhausted keys owe ten minutes when the rate is raised sixty times. */
  @Test
  void raisedLimitHelpsExhaustedKeysWithinAParent() {
    RateLimiter parent =
        RateLimiter.builder().limit(Limit.fixedWindow(Rate.perSecond(1_000))).ticker(clock).build();
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perMinute(1), 10))
            .strict()
            .capacity(1)
            .within(parent)
            .ticker(clock)
            .seeds(SeededRandom.of(5))
            .build();
    for (long key = 0; key < KeyedTable.SET; key++) { // The last key gets the shared bucket.
      assertThat(limiter.request(key, 10, clock.now())).isZero();
    }

    limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1), 10));
    clock.advance(SECOND + SECOND / 10);

    for (long key = 0; key < KeyedTable.SET; key++) {
      assertThat(limiter.tryAcquire(key)).isTrue();
      assertThat(limiter.tryAcquire(key)).isFalse();
    }
  }

  @Test
  void rejectsALimitOutsideTheTickRange() {
    KeyedLimiter limiter = limiter(Rate.perSecond(1), 1, 10);

    assertThatThrownBy(() -> limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1), 0)))
        .hasMessageStartingWith("b");
    assertThatThrownBy(() -> limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1), 1L << 38)))
        .hasMessageStartingWith("burst=274877906944");
    assertThatThrownBy(() -> limiter.setLimit(Limit.tokenBucket(Rate.perSecond(1_000_000), 1)))
        .hasMessageContaining("too fast");
    assertThat(limiter).asString().contains("1/PT1S burst 1");
  }

  @Test
  void rejectsInvalidOptions() {
    KeyedLimiterBuilder builder = KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1));

    assertThatThrownBy(() -> KeyedLimiter.builder(null)).hasMessage("limit");
    assertThatThrownBy(() -> builder.name(" ")).hasMessageContaining("blank");
    assertThatThrownBy(() -> builder.strict().capacity(0)).hasMessageStartingWith("capacity=0");
    assertThatThrownBy(() -> builder.strict().capacity(1 << 30))
        .hasMessageStartingWith("capacity=107");
    assertThatThrownBy(() -> builder.ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> builder.seeds(null)).hasMessage("seeds");
    assertThatThrownBy(() -> builder.within(null)).hasMessage("parent");
    assertThatThrownBy(() ->
            KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), Long.MAX_VALUE)).build())
        .hasMessageStartingWith("burst=" + Long.MAX_VALUE);
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).name("a").build();
    assertThat(limiter.name()).isEqualTo("a");
    assertThat(limiter).hasToString("KeyedLimiter[name=a, limit=token bucket 1/PT1S burst 1]");
  }
}
