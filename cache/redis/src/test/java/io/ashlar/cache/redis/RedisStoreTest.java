package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.Cache;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.KillArgs;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two levels with one real server. */
@Tag("long")
class RedisStoreTest {
  private static RedisServer server;
  private static RedisCommands<String, String> others;
  private RedisStore store;
  private TieredCache<String, String> cache;

  @BeforeAll
  static void start() {
    server = RedisServer.startOrSkip();
    others = Commands.to(server);
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void connect() {
    others.flushall();
    store = store(RedisServer.TIME_LIMIT);
    cache = TieredCache.of(Cache.builder().maximumSize(100), store, new Texts());
  }

  private static RedisStore store(Duration timeout) {
    return RedisStore.builder(server.uri())
        .prefix("words:")
        .heartbeat(Duration.ofMillis(50))
        .timeout(timeout)
        .connect();
  }

  @AfterEach
  void disconnect() {
    cache.close();
  }

  private void awaitValue(String key, String value) {
    await().atMost(RedisServer.TIME_LIMIT).until(() -> value.equals(cache.get(key)));
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void receivesInvalidationsFromOtherClientsEvenAfterItsOwnWrites() {
    others.set("words:a", "1");
    assertThat(cache.get("a")).isEqualTo("1");
    assertThat(cache.localSize()).isEqualTo(1);

    others.set("words:a", "2");
    awaitValue("a", "2");
    cache.put("a", "3");
    assertThat(cache.get("a")).isEqualTo("3");
    others.set("words:a", "4");
    awaitValue("a", "4");
    others.del("words:a");
    await().atMost(RedisServer.TIME_LIMIT).until(() -> cache.get("a") == null);
  }

  /**
   * If the lease were not tracked, the outdated load would be shared with a caller that comes after
   * the change.
   */
  @Test
  void receivesAnInvalidationDuringALoad() {
    String loaded =
        cache.get(
            "a",
            key -> {
              others.set("words:a", "new");
              // Another thread that asked before the invalidation would wait for this very load.
              await()
                  .pollInSameThread()
                  .atMost(RedisServer.TIME_LIMIT)
                  .ignoreExceptionsInstanceOf(RecursiveLoadException.class) // still the same load
                  .until(() -> "new".equals(cache.get("a", again -> "loaded")));
              return "old";
            });

    assertThat(loaded).isEqualTo("old");
    assertThat(cache.get("a")).isEqualTo("new");
  }

  @Test
  void receivesFlushNotifications() {
    cache.put("a", "1");
    cache.get("a");

    others.flushall();

    await().atMost(RedisServer.TIME_LIMIT).until(() -> cache.get("a") == null);
    assertThat(cache.stats().flushes()).isPositive();
  }

  @Test
  void reportsTheRemainingTimeToLive() {
    others.set("words:a", "1", SetArgs.Builder.px(100_000));
    others.set("words:b", "1");

    assertThat(result(store.get("a".getBytes(UTF_8))).remainingTtl())
        .isBetween(Duration.ofSeconds(50), Duration.ofSeconds(100));
    assertThat(result(store.get("b".getBytes(UTF_8))).remainingTtl())
        .isEqualTo(RemoteValue.FOREVER);
    result(store.put("c".getBytes(UTF_8), new byte[0], Duration.ofSeconds(100)));
    assertThat(others.pttl("words:c")).isBetween(50_000L, 100_000L);
  }

  @Test
  void replacesOnlyTheExpectedValue() {
    byte[] key = "a".getBytes(UTF_8);
    byte[] one = "1".getBytes(UTF_8);
    byte[] two = "2".getBytes(UTF_8);
    Duration lifetime = Duration.ofSeconds(100);

    assertThat(result(store.replace(key, null, one, lifetime))).isTrue();
    assertThat(result(store.replace(key, null, two, lifetime))).isFalse();
    assertThat(result(store.replace(key, two, one, lifetime))).isFalse();
    assertThat(result(store.replace(key, one, two, lifetime))).isTrue();
    assertThat(others.get("words:a")).isEqualTo("2");
    assertThat(others.pttl("words:a")).isPositive();
    assertThat(result(store.replace(key, two, one, RemoteValue.FOREVER))).isTrue();
    assertThat(others.pttl("words:a")).isEqualTo(-1);
    assertThat(result(store.replace(key, one, null, lifetime))).isTrue();
    assertThat(others.exists("words:a")).isZero();
    assertThatThrownBy(() -> store.replace(key, null, null, lifetime))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void loadsThroughBothLevels() {
    assertThat(cache.get("a", key -> "from the source")).isEqualTo("from the source");

    awaitValue("a", "from the source");
    assertThat(others.get("words:a")).isEqualTo("from the source");
  }

  @Test
  void invalidateAllDeletesItsKeysInBatches() {
    others.mset(
        IntStream.range(0, 2_000).boxed().collect(Collectors.toMap(i -> "words:" + i, i -> "1")));
    others.configResetstat();

    cache.invalidateAll();

    assertThat(others.dbsize()).isZero();
    assertThat(others.info("commandstats")).contains("cmdstat_del:calls=8,");
  }

  @Test
  void invalidatesAllOfItsOwnKeysOnly() {
    others.set("other:x", "1");
    cache.put("a", "1");
    others.set("words:b", "2");

    cache.invalidateAll();

    assertThat(others.keys("words:*")).isEmpty();
    assertThat(others.get("other:x")).isEqualTo("1");
    assertThat(cache.localSize()).isZero();
  }

  @Test
  void dropsAllCopiesWhenItsConnectionWasCut() {
    cache.put("a", "1");
    cache.get("a");
    long flushes = cache.stats().flushes();

    others.clientKill(KillArgs.Builder.typeNormal().skipme());

    await().atMost(RedisServer.TIME_LIMIT).until(() -> cache.stats().flushes() > flushes);
    awaitValue("a", "1");
  }

  @Test
  void noticesAServerThatHangs() {
    cache.close();
    cache =
        TieredCache.of(
            Cache.builder().maximumSize(100), store(Duration.ofMillis(300)), new Texts());
    server.suspend();
    try {
      await().atMost(RedisServer.TIME_LIMIT).until(() -> !cache.staleness().isZero());
    } finally {
      server.resume();
    }

    await().atMost(RedisServer.TIME_LIMIT).until(() -> cache.staleness().isZero());
  }

  @Test
  void cannotBeSharedByTwoCaches() {
    assertThatThrownBy(() -> TieredCache.of(Cache.builder().maximumSize(1), store, new Texts()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void startsWithoutAServerAndConnectsLater() {
    RedisServer late = RedisServer.startOrSkip();
    late.kill();

    try (late;
        TieredCache<String, String> early =
            TieredCache.of(
                Cache.builder().maximumSize(100),
                RedisStore.builder(late.uri())
                    .prefix("")
                    .heartbeat(Duration.ofMillis(50))
                    .timeout(RedisServer.TIME_LIMIT)
                    .connect(),
                new Texts())) {
      assertThatThrownBy(() -> early.get("a")).isInstanceOf(RemoteStoreException.class);
      assertThat(early.get("a", key -> "source")).isEqualTo("source");

      late.restart();

      await().atMost(RedisServer.TIME_LIMIT).until(() -> early.staleness().isZero());
      assertThat(early.get("a")).isNull();
    }
  }

  @Test
  void rejectsOptionsOutOfRange() {
    assertThatThrownBy(() -> RedisStore.builder()).hasMessage("no address");
    assertThatThrownBy(() -> RedisStore.builder("redis://x").timeout(Duration.ZERO))
        .hasMessageContaining("timeout=");
    assertThatThrownBy(() -> RedisStore.builder("redis://x").heartbeat(Duration.ofNanos(1)))
        .hasMessageContaining("heartbeat=PT0.000000001S");
  }

  /**
   * Fails with NOLOOP, because Redis then does not report keys that it stops tracking during this
   * connection's own commands.
   */
  @Test
  void copyIsDroppedWhenOwnReadsOverflowTheTrackingTable() {
    others.configSet("tracking-table-max-keys", "5");
    try {
      others.set("words:a", "old");
      assertThat(cache.get("a")).isEqualTo("old");
      IntStream.range(0, 100).forEach(i -> cache.get("other" + i));
      others.set("words:a", "new");
      awaitValue("a", "new");
    } finally {
      others.configSet("tracking-table-max-keys", "1000000");
    }
  }

  @Test
  void reportOfALoadsOwnLeaseDoesNotStopOthersFromSharingIt() throws InterruptedException {
    AtomicReference<String> shared = new AtomicReference<>();
    Thread other = new Thread(() -> shared.set(cache.get("a", key -> "second load")));
    cache.get(
        "a",
        key -> {
          other.start();
          await().until(() -> other.getState() == Thread.State.WAITING || !other.isAlive());
          result(store.get(new byte[1]));
          return "first load";
        });
    other.join();

    assertThat(shared).hasValue("first load");
  }

  @Test
  void cacheNeedsAPrefixAndTheEmptyOneKeepsExistingEntries() {
    others.set("7", "stored without a prefix");
    try (RedisStore bare =
        RedisStore.builder(server.uri()).timeout(RedisServer.TIME_LIMIT).connect()) {
      assertThatThrownBy(() -> TieredCache.of(Cache.builder().maximumSize(1), bare, new Texts()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("prefix", "namespace");

      try (TieredCache<String, String> whole =
          TieredCache.of(Cache.builder().maximumSize(1), bare.namespace(""), new Texts())) {
        assertThat(whole.get("7")).isEqualTo("stored without a prefix");
      }
    }
  }

  @Test
  void invalidateAllIsRejectedIfThePrefixCoversForeignKeys() {
    others.set("users:1", "foreign");
    for (String prefix : List.of("", "user")) {
      try (TieredCache<String, String> careless =
          TieredCache.of(
              Cache.builder().maximumSize(1),
              RedisStore.builder(server.uri()).prefix(prefix).connect(),
              new Texts())) {
        assertThatThrownBy(careless::invalidateAll).hasMessageContaining("prefix");
      }
    }
    assertThat(others.get("users:1")).isEqualTo("foreign");
    assertThatThrownBy(RedisStore.builder(server.uri(), server.uri())::connect)
        .hasMessageContaining("cluster()");
  }

  @Test
  void reconnectsWhenItsServerHasBecomeAReplica() {
    String connections = connectionsReceived();
    others.replicaof("127.0.0.1", 1);
    try {
      assertThatThrownBy(() -> cache.put("a", "1")).hasMessageContaining("READONLY");
      await()
          .atMost(RedisServer.TIME_LIMIT)
          .until(() -> !connectionsReceived().equals(connections));
    } finally {
      others.replicaofNoOne();
    }
  }

  private static String connectionsReceived() {
    return others
        .info("stats")
        .lines()
        .filter(line -> line.startsWith("total_connections_received"))
        .findFirst()
        .orElseThrow();
  }

  /** The key is encoded once for the read that misses, and again for the lease. */
  @Test
  void readsAgainAfterLosingTheRaceForALease() {
    AtomicInteger encodings = new AtomicInteger();
    Texts overtaken =
        new Texts() {
          @Override
          public byte[] encodeKey(String key) {
            if (encodings.incrementAndGet() == 2) {
              others.set("words:a", "theirs");
            }
            return super.encodeKey(key);
          }
        };
    try (TieredCache<String, String> loser =
        TieredCache.of(
            Cache.builder().maximumSize(100), store(RedisServer.TIME_LIMIT), overtaken)) {
      assertThat(loser.get("a", key -> "mine")).isEqualTo("theirs");
    }
  }
}
