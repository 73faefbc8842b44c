package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.Cache;
import io.ashlar.testkit.redis.RedisServer;
import io.ashlar.testkit.redis.SentinelGroup;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two levels with a primary, two replicas and three sentinels. */
@Tag("long")
class SentinelTest {
  private final List<RedisServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(RedisServer::close);
  }

  private RedisServer started(RedisServer server) {
    servers.add(server);
    return server;
  }

  @Test
  void followsAFailoverAndDropsLocalCopies() {
    RedisServer primary = started(RedisServer.startOrSkip());
    List<RedisServer> replicas = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      replicas.add(
          started(RedisServer.startOrSkip("--replicaof", "127.0.0.1", "" + primary.port())));
    }
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .until(() ->
            replicas.stream()
                .allMatch(replica ->
                    Commands.to(replica).info("replication").contains("link_status:up")));
    String sentinels =
        List.of(1, 2, 3).stream()
            .map(i -> started(RedisServer.startSentinel(primary)))
            .map(sentinel -> "127.0.0.1:" + sentinel.port())
            .collect(Collectors.joining(","));
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .until(() ->
            servers.subList(3, 6).stream()
                .allMatch(sentinel -> {
                  String known = Commands.to(sentinel).info("sentinel");
                  return known.contains("slaves=2,sentinels=3");
                }));

    try (TieredCache<String, String> cache =
        TieredCache.builder(
                Cache.builder().maximumSize(100),
                RedisStore.builder("redis-sentinel://" + sentinels + "/0#main")
                    .prefix("")
                    .heartbeat(Duration.ofMillis(100))
                    .timeout(Duration.ofSeconds(5))
                    .connect(),
                new Texts())
            .staleWhenLost(Duration.ofHours(1))
            .build()) {
      cache.put("a", "before");
      assertThat(cache.get("a")).isEqualTo("before");
      assertThat(Commands.to(primary).waitForReplication(2, 10_000)).isEqualTo(2);

      primary.kill();

      await().atMost(RedisServer.TIME_LIMIT).until(() -> !cache.staleness().isZero());
      assertThat(cache.get("a")).isEqualTo("before"); // from here, no other thread is there
      RedisCommands<String, String> promoted = awaitPromotion(replicas);
      promoted.set("a", "after");
      await().atMost(RedisServer.TIME_LIMIT).until(() -> "after".equals(cache.get("a")));
      assertThat(cache.staleness()).isZero();
      promoted.set("a", "later");
      await().atMost(RedisServer.TIME_LIMIT).until(() -> "later".equals(cache.get("a")));
    }
  }

  @Test
  void putsFollowAPlannedFailoverWithTheUserOfSentinelsManual() {
    try (SentinelGroup group = SentinelGroup.startOrSkip()) {
      group.addApplicationUser("app", "secret");
      RedisURI uri = RedisURI.create(group.uri());
      uri.getSentinels().getFirst().setAuthentication("app", "secret");

      try (TieredCache<String, String> cache = cacheAt(uri)) {
        assertAllSurvive(group, group.failOverDuring(putInto(cache)));
      }
    }
  }

  @Test
  void putsFollowAPlannedFailoverWhileTheFirstSentinelHangs() {
    try (SentinelGroup group = SentinelGroup.startOrSkip()) {
      RedisServer first = group.addSentinel();
      try (TieredCache<String, String> cache = cacheAt(RedisURI.create(group.uri()))) {
        first.suspend();

        assertAllSurvive(group, group.failOverDuring(putInto(cache)));
      }
    }
  }

  @Test
  void noPutIsLostIfTheOperatorPausesWritesBeforeTheFailover() {
    try (SentinelGroup group = SentinelGroup.startOrSkip();
        TieredCache<String, String> cache = cacheAt(RedisURI.create(group.uri()))) {
      assertAllSurvive(group, group.pauseAndFailOverDuring(putInto(cache)));
    }
  }

  @Test
  void putsLeaveASentinelThatNamesAReplica() {
    try (SentinelGroup group = SentinelGroup.startOrSkip()) {
      group.addStaleSentinel();

      try (TieredCache<String, String> cache = cacheAt(RedisURI.create(group.uri()))) {
        await().atMost(RedisServer.TIME_LIMIT).until(() -> putInto(cache).test(1));
      }
    }
  }

  private static TieredCache<String, String> cacheAt(RedisURI uri) {
    RedisStore store = RedisStore.builder(List.of(uri)).prefix("p:").connect();
    return TieredCache.of(Cache.builder().maximumSize(100), store, new Texts());
  }

  private static IntPredicate putInto(TieredCache<String, String> cache) {
    return number -> catchThrowable(() -> cache.put("k" + number, "v")) == null;
  }

  private static void assertAllSurvive(SentinelGroup group, List<Integer> acknowledged) {
    RedisCommands<String, String> promoted = Commands.to(group.replica());
    assertThat(acknowledged).allMatch(number -> promoted.exists("p:k" + number) == 1);
  }

  /** The sentinels end the connections of a replica while they promote it. */
  private static RedisCommands<String, String> awaitPromotion(List<RedisServer> replicas) {
    return await()
        .atMost(RedisServer.TIME_LIMIT)
        .ignoreExceptionsInstanceOf(RedisException.class)
        .until(
            () ->
                replicas.stream()
                    .map(Commands::to)
                    .filter(commands -> commands.info("replication").contains("role:master"))
                    .findFirst(),
            found -> found.isPresent())
        .orElseThrow();
  }
}
