package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.Eventually;
import io.ashlar.testkit.redis.RedisServer;
import io.ashlar.testkit.redis.SentinelGroup;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class RedisLimiterTest {
  /** Nothing comes back while a test runs. */
  private static final Duration DAY = Duration.ofDays(1);

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static RedisServer server;
  private static RedisClient client;
  private static StatefulRedisConnection<String, String> connection;

  @BeforeAll
  static void start() throws Exception {
    server = RedisServer.startOrSkip();
    client = RedisClient.create(server.uri());
    connection = client.connect();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      client.close();
      server.close();
    }
  }

  private static RedisLimiterBuilder bucket(String name, long burst) {
    return RedisLimiter.builder(connection.async(), name, Limit.tokenBucket(Rate.of(1, DAY), burst))
        .rejectWhileUnavailable()
        .maxWait(PATIENCE);
  }

  private static RedisLimiterBuilder window(String name, long permits) {
    return RedisLimiter.builder(connection.async(), name, Limit.slidingLog(Rate.of(permits, DAY)))
        .rejectWhileUnavailable()
        .maxWait(PATIENCE);
  }

  private static int count(RedisLimiter limiter, String key, int attempts) {
    int granted = 0;
    for (int i = 0; i < attempts; i++) {
      granted += limiter.tryAcquire(key) ? 1 : 0;
    }
    return granted;
  }

  @Test
  void grantsAKeyNoMoreThanItsLimitAcrossCallers() {
    for (RedisLimiter limiter : List.of(bucket("hot", 100).build(), window("hot w", 100).build())) {
      List<CompletableFuture<Integer>> callers = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        callers.add(Clients.start(() -> count(limiter, "key", 50)));
      }

      assertThat(callers.stream().mapToInt(CompletableFuture::join).sum()).isEqualTo(100);
      assertThat(limiter.rejected()).isEqualTo(300);
      assertThat(limiter.decidedLocally()).isZero();
      assertThat(limiter.tryAcquire("another key")).isTrue();
    }
  }

  @Test
  void reportsRetryAfter() {
    RedisLimiter limiter = bucket("wait", 2).build();

    assertThat(limiter.request("key", 2)).isZero();
    assertThat(Duration.ofNanos(limiter.request("key", 1))).isBetween(DAY.minus(PATIENCE), DAY);
    assertThat(Duration.ofNanos(limiter.request("key", 2)))
        .isBetween(DAY.multipliedBy(2).minus(PATIENCE), DAY.multipliedBy(2));
    assertThatExceptionOfType(RateLimitedException.class)
        .isThrownBy(() -> limiter.acquire("key"))
        .satisfies(rejection -> assertThat(rejection.retryAfter()).isLessThanOrEqualTo(DAY));
    limiter.acquire("another key");
  }

  @Test
  void permanentlyRejectsRequestsAboveTheBurst() {
    assertThat(bucket("weight", 5).build().request("key", 6)).isEqualTo(RateLimiter.NEVER);
    assertThat(window("weight w", 5).build().request("key", 6)).isEqualTo(RateLimiter.NEVER);
  }

  @Test
  void givesEachKeyATimeToLive() {
    bucket("ttl", 3).build().tryAcquire("key");
    window("ttl w", 3).build().tryAcquire("key");

    assertThat(connection.sync().pttl(onlyKey("ashlar:limit:ttl:*key")))
        .isPositive()
        .isLessThanOrEqualTo(DAY.toMillis() + 1);
    assertThat(connection.sync().pttl(onlyKey("ashlar:window:ttl w:*key")))
        .isPositive()
        .isLessThanOrEqualTo(DAY.toMillis() * 11 / 10 + 1);
  }

  @Test
  void resendsTheScriptIfTheServerHasLostIt() {
    RedisLimiter limiter = bucket("script", 2).build();
    limiter.tryAcquire("key");

    connection.sync().scriptFlush();

    assertThat(count(limiter, "key", 3)).isEqualTo(1);
    assertThat(limiter.decidedLocally()).isZero();
  }

  /**
   * What a replica finds whose clock is an hour behind that of the server it takes over from: times
   * that lie an hour ahead. Fails without the {@code math.min} of {@code token-bucket.lua}, or when
   * {@code sliding-window.lua} adds nothing to the time.
   */
  @Test
  void blocksNoKeyLongerThanARefillWhenTimeGoesBack() {
    Duration minute = Duration.ofMinutes(1);
    RedisLimiter bucket =
        RedisLimiter.builder(connection.async(), "back", Limit.tokenBucket(Rate.of(10, minute), 10))
            .rejectWhileUnavailable()
            .maxWait(PATIENCE)
            .build();
    RedisLimiter window =
        RedisLimiter.builder(connection.async(), "back w", Limit.slidingLog(Rate.of(10, minute)))
            .rejectWhileUnavailable()
            .maxWait(PATIENCE)
            .build();
    bucket.request("key", 10);
    window.request("key", 10);

    eval(
        onlyKey("ashlar:limit:back:*key"),
        "local v = redis.call('GET', KEYS[1]); local t, r = string.match(v, '(%d+):(%d+)')"
            + " return redis.call('SET', KEYS[1], string.format('%.0f:', t + 3600e6) .. r)");
    eval(
        onlyKey("ashlar:window:back w:*key"),
        "local v = cmsgpack.unpack(redis.call('GET', KEYS[1])); v[1] = v[1] + 3600e6"
            + " for i = 4, #v, 2 do v[i] = v[i] + 3840 end"
            + " return redis.call('SET', KEYS[1], cmsgpack.pack(v))");

    assertThat(Duration.ofNanos(bucket.request("key", 10))).isBetween(Duration.ofNanos(1), minute);
    assertThat(Duration.ofNanos(window.request("key", 10)))
        .isBetween(Duration.ofNanos(1), minute.multipliedBy(11).dividedBy(10));
  }

  @Test
  void grantsPermitsOfARaisedLimitToKeysThatWereOverTheOldOne() {
    RedisLimiter before = bucket("raised", 5).build();
    assertThat(count(before, "tenant 7", 6)).isEqualTo(5);

    RedisLimiter after =
        RedisLimiter.builder(
                connection.async(), "raised", Limit.tokenBucket(Rate.perSecond(100), 100))
            .rejectWhileUnavailable()
            .maxWait(PATIENCE)
            .build();

    assertThat(Duration.ofNanos(after.request("tenant 7", 1))).isLessThan(Duration.ofSeconds(1));
    Awaitility.await().atMost(PATIENCE).until(() -> after.tryAcquire("tenant 7"));
    assertThat(after.decidedLocally()).isZero();
  }

  /** A further situation: the limits are windows, and the new one is shorter. */
  @Test
  void forgetsPermitsOfALongWindowInAShorterOne() {
    RedisLimiter before = window("shorter", 5).build();
    assertThat(count(before, "tenant 7", 6)).isEqualTo(5);

    RedisLimiter after =
        RedisLimiter.builder(connection.async(), "shorter", Limit.slidingLog(Rate.perSecond(5)))
            .rejectWhileUnavailable()
            .maxWait(PATIENCE)
            .build();

    Awaitility.await().atMost(PATIENCE).until(() -> after.tryAcquire("tenant 7"));
    assertThat(after.decidedLocally()).isZero();
  }

  /** Fails if both kinds use the same keys: one script fails on the values of the other. */
  @Test
  void keepsBothLimitsWhileADeploymentChangesTheKind() {
    RedisLimiter old = bucket("kind", 3).build();
    RedisLimiter fresh = window("kind", 4).build();

    int granted = 0;
    for (int i = 0; i < 10; i++) {
      granted += count(old, "key", 1) + count(fresh, "key", 1);
    }

    assertThat(granted).isEqualTo(7);
    assertThat(old.decidedLocally() + fresh.decidedLocally()).isZero();
  }

  @Test
  void startsAsynchronousCallsWithoutWaitingForRedis() {
    Guard guard = bucket("async", 1).build().forKey("key");

    connection.sync().clientPause(500);
    CompletableFuture<Integer> future = guard.callAsync(() -> CompletableFuture.completedFuture(7));
    assertThat(future).isNotDone();

    assertThat(future).succeedsWithin(PATIENCE).isEqualTo(7);
    assertThat(guard.callAsync(() -> CompletableFuture.completedFuture(8)))
        .failsWithin(PATIENCE)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(RateLimitedException.class);
  }

  @Test
  void asynchronousCallsUseTheLocalLimitWhileRedisIsDown() {
    try (RedisServer mortal = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(mortal.uri())) {
      RedisLimiter limiter =
          RedisLimiter.builder(
                  client.connect().async(), "limiter", Limit.tokenBucket(Rate.of(1, DAY), 3))
              .degraded(KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, DAY), 3)).build())
              .maxWait(Duration.ofMillis(200))
              .build();
      Guard guard = limiter.forKey("key");
      // The first response of a new server may take longer than maxWait.
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> {
            long local = limiter.decidedLocally();
            Guard other = limiter.forKey("other key " + local);
            other.callAsync(() -> CompletableFuture.completedFuture(1)).join();
            return limiter.decidedLocally() == local;
          });
      long before = limiter.decidedLocally();

      mortal.kill();

      for (int i = 0; i < 3; i++) {
        assertThat(guard.callAsync(() -> CompletableFuture.completedFuture(1)))
            .succeedsWithin(PATIENCE);
      }
      assertThat(guard.callAsync(() -> CompletableFuture.completedFuture(1))).failsWithin(PATIENCE);
      assertThat(limiter.decidedLocally()).isEqualTo(before + 4);
    }
  }

  @Test
  void outageGrantsNothingUnlessTheUserHasChosenALocalShare() {
    Limit limit = Limit.slidingLog(Rate.of(3, DAY));
    try (RedisServer mortal = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(mortal.uri())) {
      RedisLimiterBuilder builder = RedisLimiter.builder(client.connect().async(), "logins", limit);
      assertThatIllegalStateException()
          .isThrownBy(builder::build)
          .withMessageContainingAll("degraded", "rejectWhileUnavailable");
      RedisLimiter logins = builder.rejectWhileUnavailable().build();

      mortal.kill();

      assertThat(count(logins, "ann", 8)).isZero();
      assertThat(logins.request("ann", 1)).isPositive().isLessThan(RateLimiter.NEVER);
      assertThat(logins.decidedLocally()).isEqualTo(9);
    }
  }

  /** The client buffers commands during an outage, although the local limit has decided them. */
  @Test
  @Tag("long")
  void asynchronousRequestsOfAnOutageAreNotChargedLater() {
    try (RedisServer mortal = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(mortal.uri())) {
      StatefulRedisConnection<String, String> redis = client.connect();
      RedisLimiter limiter =
          RedisLimiter.builder(redis.async(), "limiter", Limit.tokenBucket(Rate.of(1, DAY), 3))
              .degraded(KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, DAY), 3)).build())
              .build();
      mortal.kill();
      Awaitility.await().atMost(PATIENCE).until(() -> !redis.isOpen());
      assertThat(limiter.forKey("key").callAsync(() -> CompletableFuture.completedFuture(1)))
          .succeedsWithin(PATIENCE);

      mortal.restart();

      assertThat(redis.sync().ping()).isEqualTo("PONG");
      assertThat(redis.sync().keys("*")).isEmpty();
    }
  }

  @Test
  void countsLimitersWithDifferentNamesApart() {
    RedisLimiter logins = bucket("logins", 5).build();
    RedisLimiter searches = bucket("searches", 100).build();

    assertThat(count(logins, "user 7", 6)).isEqualTo(5);

    assertThat(searches.tryAcquire("user 7")).isTrue();
  }

  @Test
  void keepsBothLimitsWhileADeploymentChangesTheirParameters() {
    List<RedisLimiter> versions =
        List.of(
            bucket("rolling", 10).build(),
            bucket("rolling", 5).build(),
            window("rolling", 20).build(),
            RedisLimiter.builder(connection.async(), "rolling", Limit.slidingLog(Rate.perMinute(8)))
                .rejectWhileUnavailable()
                .maxWait(PATIENCE)
                .build());
    int[] granted = new int[versions.size()];

    for (int call = 0; call < 200; call++) {
      granted[call % granted.length] += count(versions.get(call % granted.length), "key", 1);
    }

    assertThat(granted).containsExactly(10, 5, 20, 8);
  }

  private static String onlyKey(String pattern) {
    List<String> keys = connection.sync().keys(pattern);
    assertThat(keys).hasSize(1);
    return keys.get(0);
  }

  private static void eval(String key, String script) {
    connection.sync().eval(script, ScriptOutputType.STATUS, key);
  }

  @Test
  void fallsBackToALocalLimitUntilRedisRecovers() throws Exception {
    try (RedisServer mortal = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(mortal.uri())) {
      CircuitBreaker breaker =
          CircuitBreaker.builder()
              .countWindow(2)
              .probes(1)
              .openWait(Duration.ofMillis(10), 1, Duration.ofMillis(10))
              .build();
      RedisLimiter limiter =
          RedisLimiter.builder(
                  client.connect().async(), "limiter", Limit.tokenBucket(Rate.of(1, DAY), 50))
              .maxWait(Duration.ofMillis(200))
              .breaker(breaker)
              .degraded(KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, DAY), 5)).build())
              .build();
      limiter.tryAcquire("other key"); // A new server may take longer than maxWait.
      long before = limiter.decidedLocally();

      mortal.kill();

      assertThat(count(limiter, "key", 20)).isEqualTo(5);
      assertThat(limiter.decidedLocally()).isEqualTo(before + 20);
      assertThat(breaker.stats().opened()).isPositive();
      assertThat(limiter.request("key", 6)).isPositive().isLessThan(RateLimiter.NEVER);

      mortal.restart();

      Awaitility.await().atMost(PATIENCE).until(() -> limiter.tryAcquire("key"));
      assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    }
  }

  @Test
  void keepsTheFlagOfAnInterruptedThread() {
    Limit limit = Limit.tokenBucket(Rate.of(1, DAY), 5);
    RedisLimiter limiter =
        RedisLimiter.builder(connection.async(), "interrupt", limit)
            .degraded(KeyedLimiter.builder(limit).build())
            .build();

    Thread.currentThread().interrupt();
    boolean granted = limiter.tryAcquire("key");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(granted).isTrue();
  }

  @Test
  void publishesMetrics() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    RedisLimiter limiter = bucket("measured", 1).build();
    new RedisLimiterMetrics(limiter).bindTo(meters);

    count(limiter, "key", 3);

    assertThat(meters.get("ashlar.resilience.redislimiter.rejected").functionCounter().count())
        .isEqualTo(2);
    assertThat(meters.get("ashlar.resilience.redislimiter.local").functionCounter().count())
        .isZero();
  }

  /** A cluster rejects a script that touches keys of different slots. */
  @Test
  @Tag("long")
  void worksOnACluster() throws Exception {
    try (RedisServer node = RedisServer.startOrSkip("--cluster-enabled", "yes");
        RedisClusterClient client = RedisClusterClient.create(node.uri())) {
      try (RedisClient single = RedisClient.create(node.uri());
          StatefulRedisConnection<String, String> admin = single.connect()) {
        admin.sync().clusterAddSlots(IntStream.range(0, 16_384).toArray());
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() -> admin.sync().clusterInfo().contains("cluster_state:ok"));
      }
      var commands = client.connect().async();
      RedisLimiter limiter =
          RedisLimiter.builder(commands, "limiter", Limit.tokenBucket(Rate.of(1, DAY), 1))
              .rejectWhileUnavailable()
              .maxWait(PATIENCE)
              .build();
      FlashSale sale = FlashSale.of(commands, "}{", PATIENCE);

      assertThat(count(limiter, "one", 2)).isEqualTo(1);
      assertThat(count(limiter, "{two}", 2)).isEqualTo(1);
      assertThat(sale.open(1, DAY)).isTrue();
      assertThat(sale.buy("ann")).isEqualTo(Purchase.SOLD);
      assertThat(limiter.decidedLocally()).isZero();
    }
  }

  @Test
  @Tag("long")
  void connectionOfTheReadmeFollowsAPlannedSentinelFailover() {
    try (SentinelGroup group = SentinelGroup.startOrSkip();
        RedisClient redis = RedisClient.create()) {
      String address = group.uri();
      Limit limit = Limit.slidingLog(Rate.of(3, Duration.ofHours(1)));
      // snippet: sentinel
      RedisURI uri = RedisURI.create(address); // redis-sentinel://host:26379#main
      var primary = MasterReplica.connect(redis, StringCodec.UTF8, uri);
      RedisLimiter limiter =
          RedisLimiter.builder(primary.async(), "logins", limit).rejectWhileUnavailable().build();
      // end
      var promoted = redis.connect(RedisURI.create(group.replica().uri())).sync();

      group.failOverDuring(number -> limiter.tryAcquire("user" + number));

      Eventually.eventually(() -> {
        limiter.tryAcquire("late" + UUID.randomUUID());
        assertThat(promoted.keys("*late*")).isNotEmpty();
      });
      assertThat(redis.connect(RedisURI.create(group.primary().uri())).sync().info("replication"))
          .as("the former primary, which Sentinel has yet to demote")
          .contains("role:master");
    }
  }

  @Test
  void rejectsOptionsOutOfRange() {
    RedisLimiterBuilder builder = bucket("x", 1);

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            RedisLimiter.builder(connection.async(), " ", Limit.tokenBucket(Rate.perSecond(1), 1)));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.maxWait(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.maxWait(DAY));
    assertThatIllegalArgumentException().isThrownBy(() -> bucket("x", 0));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.build().request("key", 0));
    assertThat(builder.build().name()).isEqualTo("x");
    assertThat(builder.build()).asString().contains("name=x", "CLOSED");
  }

  @Test
  void keyOfOneLimiterCannotNameTheBucketOfAnother() {
    assertThat(count(bucket("site", 5).build(), "login:ann", 5)).isEqualTo(5);

    assertThat(count(bucket("site:login", 5).build(), "ann", 10)).isEqualTo(5);
  }

  @Test
  void availablePermitsTakesNoPermitAndCreatesNoKey() {
    for (RedisLimiterBuilder builder : List.of(bucket("header", 3), window("header", 3))) {
      RedisLimiter limiter = builder.build();
      assertThat(limiter.availablePermits("unseen")).isEqualTo(3);

      for (int left = 2; left >= 0; left--) {
        limiter.acquire("ann");
        assertThat(limiter.availablePermits("ann")).isEqualTo(left);
      }

      assertThat(limiter.rejected()).isZero();
      assertThat(connection.sync().keys("*header*unseen")).isEmpty();
    }
  }

  @Test
  void availablePermitsComeFromTheLocalLimitWhileRedisIsUnavailable() {
    StatefulRedisConnection<String, String> closed = client.connect();
    Limit limit = Limit.tokenBucket(Rate.of(1, DAY), 10);
    RedisLimiter rejecting =
        RedisLimiter.builder(closed.async(), "header", limit).rejectWhileUnavailable().build();
    RedisLimiter degraded =
        RedisLimiter.builder(closed.async(), "header", limit)
            .degraded(KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, DAY), 2)).build())
            .build();
    closed.close();

    assertThat(rejecting.availablePermits("ann")).isZero();
    assertThat(degraded.availablePermits("ann")).isEqualTo(2);
  }
}
