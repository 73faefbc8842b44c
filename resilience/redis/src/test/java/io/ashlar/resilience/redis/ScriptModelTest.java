package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The limiters' scripts as Redis runs them, but in virtual time, against the limiters that live in
 * this process: each result is the same, to the microsecond.
 */
@Tag("long")
class ScriptModelTest {
  private static final int OPERATIONS = 400;

  /** Of 2026, a whole number of days: a time whose digits a careless script loses. */
  private static final long EPOCH_MICROS = 1_767_225_600_000_000L;

  private static RedisServer server;
  private static RedisClient client;
  private static RedisCommands<String, String> redis;

  @BeforeAll
  static void start() throws Exception {
    server = RedisServer.startOrSkip();
    client = RedisClient.create(server.uri());
    redis = client.connect().sync();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      client.close();
      server.close();
    }
  }

  /** Runs the limit's script as if it were that time. */
  private static long ask(ScriptArguments charge, long permits, long micros) {
    String time = "{" + micros / 1_000_000 + "," + micros % 1_000_000 + "}";
    String script =
        read(charge.file())
            .replace("redis.call('TIME')", time)
            .replace("'PX', ", "'PX', 3600000 + "); // keys live in real time
    String[] arguments = charge.forPermits(permits);
    return redis.<Long>eval(script, ScriptOutputType.INTEGER, new String[] {"key"}, arguments);
  }

  private static String read(String file) {
    try (InputStream stream = ScriptArguments.class.getResourceAsStream(file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new AssertionError(file, e);
    }
  }

  @Seeds(6)
  void scriptsAgreeWithTheLocalLimiters(SeededRandom random) {
    long permits = 1 + random.nextLong(20);
    Duration period = Duration.ofMillis(10 * (1 + random.nextLong(500)));
    Rate rate = Rate.of(permits, period);
    boolean bucket = random.nextBoolean();
    ScriptArguments charge =
        bucket
            ? ScriptArguments.tokenBucket(rate, permits)
            : ScriptArguments.slidingWindow(rate, 10);
    AtomicLong time = new AtomicLong(0);
    RateLimiter model =
        RateLimiter.builder(Limit.tokenBucket(rate, permits)).ticker(time::get).build();
    NavigableMap<Long, Long> slices = new TreeMap<>();
    // The model's slices begin at 0, those of Redis with the epoch.
    long slice = period.toNanos() / 10_000;
    long origin = EPOCH_MICROS / slice * slice;
    redis.flushall();

    for (int i = 0; i < OPERATIONS; i++) {
      time.addAndGet(random.nextLong(3 * period.toMillis() / permits + 1) * 1_000_000);
      long wanted = 1 + random.nextLong(Math.min(permits, 3));

      long wait = ask(charge, wanted, origin + time.get() / 1_000);

      long expected = bucket ? request(model, wanted) : request(slices, rate, wanted, time.get());
      assertThat(wait).as("step %d, %s", i, charge).isEqualTo((expected + 999) / 1_000);
    }
  }

  /**
   * Each jump back is that of a fail-over; the time between calls goes on all the same. Fails if
   * {@code sliding-window.lua} adds nothing to the server's time.
   */
  @Seeds(4)
  void scriptsEnforceTheLimitWhenTheServerClockMovesBackward(SeededRandom random) {
    Rate rate = Rate.of(10, Duration.ofSeconds(1));
    ScriptArguments charge = ScriptArguments.slidingWindow(rate, 10);
    List<Long> granted = new ArrayList<>();
    long now = 0;
    long behind = 0;
    redis.flushall();

    for (int i = 0; i < OPERATIONS; i++) {
      now += random.nextLong(100_000);
      behind += random.nextInt(50) == 0 ? random.nextLong(3_000_000) : 0;
      if (ask(charge, 1, EPOCH_MICROS + now - behind) == 0) {
        granted.add(now);
      }
    }

    for (int i = 10; i < granted.size(); i++) {
      assertThat(granted.get(i) - granted.get(i - 10)).isGreaterThanOrEqualTo(1_000_000);
    }
    assertThat(granted).hasSizeGreaterThan((int) (now / 1_000_000) * 6);
  }

  @Test
  void scriptsCountExactlyDespiteDoublePrecision() {
    ScriptArguments many =
        ScriptArguments.tokenBucket(Rate.of(1_000_003, Duration.ofDays(1)), 1_000_003);
    redis.flushall();

    assertThat(ask(many, 1_000_002, EPOCH_MICROS)).isZero();
    assertThat(ask(many, 1, EPOCH_MICROS)).isZero();
    assertThat(ask(many, 1, EPOCH_MICROS)).isEqualTo(86_400);

    ScriptArguments odd =
        ScriptArguments.tokenBucket(
            Rate.of(472_325, Duration.ofNanos(86_399_999_999_999L)), 472_325);
    redis.flushall();

    assertThat(ask(odd, 247_593, EPOCH_MICROS)).isZero();
    assertThat(ask(odd, 224_732, EPOCH_MICROS)).isZero();
    assertThat(ask(odd, 1, EPOCH_MICROS)).isEqualTo(182_925);
  }

  @Test
  void permitCostIsAnExactFractionOfAMicrosecond() {
    assertThat(terms(Rate.perSecond(3), 9)).containsExactly("1000000", "3", "9000000");
    assertThat(terms(Rate.perSecond(100), 20)).containsExactly("10000", "1", "200000");
    assertThat(terms(Rate.of(1, Duration.ofNanos(3)), 7)).containsExactly("3", "1000", "21");
    assertThat(terms(Rate.perSecond(Long.MAX_VALUE), 1).get(0)).isNotEqualTo("0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScriptArguments.tokenBucket(Rate.of(1, Duration.ofDays(36_525)), 2));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScriptArguments.slidingWindow(Rate.perSecond(1), 101));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScriptArguments.slidingWindow(Rate.perSecond(Long.MAX_VALUE), 10));
  }

  private static List<String> terms(Rate rate, long burst) {
    return ScriptArguments.tokenBucket(rate, burst).limitArguments();
  }

  private static long request(RateLimiter model, long permits) {
    try {
      return model.reserve(permits, Duration.ZERO).toNanos();
    } catch (RateLimitedException e) {
      return e.retryAfterNanos();
    }
  }

  /** A window of ten slices, which counts the current slice and the ten before it. */
  private static long request(NavigableMap<Long, Long> slices, Rate rate, long permits, long now) {
    long length = rate.period().toNanos() / 10;
    long slice = now / length;
    while (permits + slices.tailMap(slice - 10).values().stream().mapToLong(n -> n).sum()
        > rate.permits()) {
      slice++;
    }
    if (slice > now / length) {
      return slice * length - now;
    }
    slices.merge(slice, permits, Long::sum);
    return 0;
  }
}
