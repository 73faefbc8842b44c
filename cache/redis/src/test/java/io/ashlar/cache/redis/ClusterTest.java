package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.Cache;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.cluster.SlotHash;
import java.lang.Thread.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two levels with a cluster of three primaries. */
@Tag("long")
class ClusterTest {
  /** Slot 15495 is the third server's, 3300 the first one's. */
  private static final String OF_THIRD = "a";

  private static final String OF_FIRST = "b";

  private final List<RedisServer> servers = new ArrayList<>();
  private TieredCache<String, String> cache;

  @BeforeEach
  void start() {
    for (int i = 0; i < 3; i++) {
      RedisServer server =
          RedisServer.startOrSkip(
              "--cluster-enabled",
              "yes",
              "--cluster-node-timeout",
              "1000",
              "--cluster-require-full-coverage",
              "no");
      servers.add(server);
      int first = i * SlotHash.SLOT_COUNT / 3;
      int last = (i + 1) * SlotHash.SLOT_COUNT / 3 - 1;
      Commands.to(server).clusterSetConfigEpoch(i + 1);
      Commands.to(server).clusterAddSlots(IntStream.rangeClosed(first, last).toArray());
      Commands.to(server).clusterMeet("127.0.0.1", servers.get(0).port());
    }
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .until(() ->
            servers.stream()
                .allMatch(server -> {
                  String state = Commands.to(server).clusterInfo();
                  return state.contains("cluster_state:ok")
                      && state.contains("cluster_slots_ok:16384");
                }));
    cache =
        TieredCache.of(
            Cache.builder().maximumSize(100),
            RedisStore.builder(servers.get(0).uri(), servers.get(1).uri())
                .prefix("")
                .cluster()
                .heartbeat(Duration.ofMillis(100))
                .timeout(Duration.ofSeconds(5))
                .connect(),
            new Texts());
  }

  @AfterEach
  void stop() {
    if (cache != null) {
      cache.close();
    }
    servers.forEach(RedisServer::close);
  }

  private void awaitValue(String key, String value) {
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .ignoreExceptions()
        .until(() -> value.equals(cache.get(key)));
  }

  @Test
  @Tag("soak")
  void survivesAPrimaryRestart() {
    cache.put(OF_FIRST, "1");
    cache.put(OF_THIRD, "1");
    assertThat(cache.getAll(List.of(OF_FIRST, OF_THIRD))).hasSize(2);

    servers.get(2).kill();
    await().atMost(RedisServer.TIME_LIMIT).until(() -> !cache.staleness().isZero());
    assertThat(cache.get(OF_THIRD, key -> "source")).isEqualTo("source");
    awaitValue(OF_FIRST, "1"); // another server's
    servers.get(2).restart();

    await().atMost(RedisServer.TIME_LIMIT).until(() -> cache.staleness().isZero());
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .ignoreExceptions()
        .until(() -> "OK".equals(Commands.to(servers.get(2)).set(OF_THIRD, "2")));
    awaitValue(OF_THIRD, "2");
    Commands.to(servers.get(2)).set(OF_THIRD, "3");
    awaitValue(OF_THIRD, "3");
  }

  @Test
  void followsASlotThatMoves() {
    RedisServer from = servers.get(2);
    RedisServer to = servers.get(0);
    int slot = SlotHash.getSlot(OF_THIRD);
    cache.put(OF_THIRD, "1");
    cache.get(OF_THIRD);

    Commands.to(to).clusterSetSlotImporting(slot, Commands.to(from).clusterMyId());
    Commands.to(from).clusterSetSlotMigrating(slot, Commands.to(to).clusterMyId());
    Commands.to(from).migrate("127.0.0.1", to.port(), OF_THIRD, 0, 10_000);

    awaitValue(OF_THIRD, "1"); // asked where it is just moving
    cache.put(OF_THIRD, "2");
    assertThat(cache.get(OF_THIRD)).isEqualTo("2");
    assertThat(cache.localSize()).isZero(); // nothing would watch over it

    Commands.to(to).clusterSetSlotNode(slot, Commands.to(to).clusterMyId());
    Commands.to(from).clusterSetSlotNode(slot, Commands.to(to).clusterMyId());

    awaitValue(OF_THIRD, "2");
    Commands.to(to).set(OF_THIRD, "3");
    awaitValue(OF_THIRD, "3");
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .until(() -> {
          cache.get(OF_THIRD);
          return cache.localSize() == 1;
        });
  }

  /**
   * While one server holds up the search, two slots change places between the others. Whatever the
   * order of the search is, one of the three turns moves a key to a server that it has passed.
   */
  @Test
  void invalidateAllFindsKeysThatMoveToAServerThatItHasScanned() throws Exception {
    servers.forEach(server -> Commands.to(server).configSet("cluster-node-timeout", "60000"));
    RedisStore store =
        RedisStore.builder(servers.get(0).uri())
            .prefix("p:")
            .cluster()
            .timeout(RedisServer.TIME_LIMIT)
            .connect();
    try (var prices = TieredCache.of(Cache.builder().maximumSize(100), store, new Texts())) {
      for (int turn = 0; turn < 3; turn++) {
        int one = (turn + 1) % 3;
        int other = (turn + 2) % 3;
        List<String> keys = List.of(keyOf(one, turn), keyOf(other, turn));
        keys.forEach(key -> prices.put(key, "old"));
        servers.get(turn).suspend();
        FutureTask<?> clearing = new FutureTask<>(prices::invalidateAll, true);
        Thread caller = Thread.ofPlatform().start(clearing);
        await().atMost(RedisServer.TIME_LIMIT).until(() -> caller.getState() != State.RUNNABLE);

        move("p:" + keys.get(0), servers.get(one), servers.get(other));
        move("p:" + keys.get(1), servers.get(other), servers.get(one));
        servers.get(turn).resume();
        clearing.get();

        assertThat(servers).allMatch(server -> Commands.to(server).dbsize() == 0);
      }
    }
  }

  /** Returns a key whose slot has been on a server from the start. */
  private static String keyOf(int server, int turn) {
    return IntStream.iterate(1_000 * turn, i -> i + 1)
        .mapToObj(Integer::toString)
        .filter(key -> SlotHash.getSlot("p:" + key) * 3 / SlotHash.SLOT_COUNT == server)
        .findFirst()
        .orElseThrow();
  }

  private static void move(String key, RedisServer from, RedisServer to) {
    int slot = SlotHash.getSlot(key);
    var source = Commands.to(from);
    var target = Commands.to(to);
    target.clusterSetSlotImporting(slot, source.clusterMyId());
    source.clusterSetSlotMigrating(slot, target.clusterMyId());
    source.migrate("127.0.0.1", to.port(), key, 0, 10_000);
    target.clusterSetSlotNode(slot, target.clusterMyId());
    source.clusterSetSlotNode(slot, target.clusterMyId());
  }

  @Test
  void listsKeysRightAfterConnectingButNotWithoutATopology() {
    Commands.to(servers.get(0)).set(OF_FIRST, "1");
    RedisStoreBuilder builder =
        RedisStore.builder(servers.get(0).uri()).cluster().timeout(RedisServer.TIME_LIMIT);
    try (RedisStore store = builder.connect()) {
      assertThat(store.keys().toCompletableFuture().join()).hasSize(1);
    }
    servers.get(0).kill();
    try (RedisStore store = builder.connect()) {
      assertThatThrownBy(store.keys().toCompletableFuture()::join)
          .hasMessageContaining("no known owner");
    }
  }

  /** The first address leads to a node that was replaced and has not joined the cluster yet. */
  @Test
  void readsTheTopologyFromAnotherSeedIfTheFirstKnowsNoSlots() {
    try (RedisServer blank = RedisServer.startOrSkip("--cluster-enabled", "yes")) {
      cache.close();
      cache =
          TieredCache.of(
              Cache.builder().maximumSize(100),
              RedisStore.builder(blank.uri(), servers.get(0).uri())
                  .prefix("")
                  .cluster()
                  .timeout(RedisServer.TIME_LIMIT)
                  .connect(),
              new Texts());
      Commands.to(servers.get(0)).set(OF_FIRST, "1");

      awaitValue(OF_FIRST, "1");
    }
  }
}
