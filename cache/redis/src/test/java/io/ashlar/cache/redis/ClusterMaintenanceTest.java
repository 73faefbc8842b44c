package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.Cache;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.redis.RedisCluster;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandKeyword;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster as operators run it: with restricted users, reshardings and planned failovers. */
@Tag("long")
@Timeout(300)
class ClusterMaintenanceTest {
  /** Hash tags whose slots begin on shard 0 and on shard 1. */
  private static final List<String> TAGS = List.of("{b}", "{a}");

  private static final List<Integer> SLOTS = TAGS.stream().map(SlotHash::getSlot).toList();

  private static TieredCache<String, String> cacheAt(String uri) {
    RedisStore store =
        RedisStore.builder(uri)
            .cluster()
            .timeout(RedisServer.TIME_LIMIT)
            .prefix("words:")
            .connect();
    return TieredCache.of(Cache.builder().maximumSize(1_000), store, new Texts());
  }

  /** Creates the README's user on each server, and returns an address that logs in with it. */
  private static String addUserOfTheReadme(List<RedisServer> servers) throws IOException {
    String prefix = "ACL SETUSER ";
    List<String> words =
        Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve("README.md")).stream()
            .filter(line -> line.startsWith(prefix))
            .flatMap(line -> List.of(line.substring(prefix.length()).split(" ")).stream())
            .toList();
    for (RedisServer server : servers) {
      var arguments = new CommandArgs<>(StringCodec.UTF8).add(CommandKeyword.SETUSER);
      Commands.to(server)
          .dispatch(
              CommandType.ACL, new StatusOutput<>(StringCodec.UTF8), arguments.addValues(words));
    }
    return servers.getFirst().uri().replace("//", "//cache:secret@");
  }

  @Seeds(value = 5, longTier = 1, quick = 1)
  void noCallFailsAndChangesKeepTheirOrderDuringMaintenance(long seed) throws Exception {
    try (RedisCluster cluster = RedisCluster.startOrSkip();
        TieredCache<String, String> writer = cacheAt(addUserOfTheReadme(cluster.servers()));
        TieredCache<String, String> reader = cacheAt(cluster.primary(1).uri())) {
      AtomicBoolean isOver = new AtomicBoolean();
      AtomicInteger rounds = new AtomicInteger();
      Random choices = new Random(seed + 1);
      List<String> keys = IntStream.range(0, 8).mapToObj(i -> TAGS.get(i % 2) + i).toList();
      CompletableFuture<Void> traffic =
          CompletableFuture.runAsync(
              () -> {
                while (!isOver.get()) {
                  String key = keys.get(choices.nextInt(keys.size()));
                  changeAndRead(writer, key, choices);
                  reader.get(key);
                  rounds.incrementAndGet();
                }
              },
              task -> Thread.ofPlatform().daemon().start(task));

      try {
        cluster.maintain(
            new Random(seed),
            Tier.select(2, 4, 10),
            SLOTS,
            () -> {
              int enough = rounds.get() + 20;
              await().forever().until(() -> rounds.get() >= enough || traffic.isDone());
            });
      } finally {
        isOver.set(true);
      }

      traffic.get();
      keys.forEach(key -> writer.put(key, "last"));
      await()
          .atMost(RedisServer.TIME_LIMIT)
          .until(() -> keys.stream().allMatch(key -> "last".equals(reader.get(key))));
    }
  }

  /** Starts several changes of a key without waiting, and expects to read the last one. */
  private static void changeAndRead(TieredCache<String, String> cache, String key, Random random) {
    List<CompletableFuture<Void>> changes = new ArrayList<>();
    String last = null;
    for (int left = random.nextInt(1, 6); left > 0; left--) {
      last = random.nextInt(3) == 0 ? null : "value " + random.nextLong();
      changes.add(last == null ? cache.invalidateAsync(key) : cache.putAsync(key, last));
    }
    assertThat(cache.get(key, _ -> null)).as("while the changes are in flight").isEqualTo(last);
    changes.forEach(CompletableFuture::join);
    if (last != null) {
      assertThat(cache.get(key)).as("after the changes").isEqualTo(last);
    }
  }

  @Test
  void invalidateAllFollowsAPutThatIsBeingRedirected() {
    try (RedisCluster cluster = RedisCluster.startOrSkip();
        TieredCache<String, String> cache = cacheAt(cluster.primary(0).uri())) {
      cache.invalidateAll(); // The cache now knows the slot's first owner.
      for (int round = 0; round < 6; round++) {
        cluster.move(SLOTS.getFirst(), () -> {});

        CompletableFuture<Void> put = cache.putAsync(TAGS.getFirst(), "old");
        cache.invalidateAll();

        put.join();
        assertThat(cache.get(TAGS.getFirst())).as("in round %d", round).isNull();
      }
    }
  }

  @Test
  void invalidateAllThrowsWhileASlotStaysInMigration() {
    try (RedisCluster cluster = RedisCluster.startOrSkip();
        TieredCache<String, String> cache = cacheAt(cluster.primary(0).uri())) {
      cache.put(TAGS.getFirst(), "old");

      cluster.move(
          SLOTS.getFirst(),
          () ->
              assertThatThrownBy(cache::invalidateAll)
                  .isInstanceOf(RemoteStoreException.class)
                  .hasMessageContaining("slot " + SLOTS.getFirst() + " is being migrated"));
      cache.invalidateAll();

      assertThat(cache.get(TAGS.getFirst())).isNull();
    }
  }

  @Test
  void clusterOfOneNodeWorksWithTheUserOfTheReadme() throws IOException {
    try (RedisServer node = startLoneNode();
        TieredCache<String, String> cache = cacheAt(addUserOfTheReadme(List.of(node)))) {
      cache.put("greeting", "hello");
      assertThat(cache.get("greeting")).isEqualTo("hello");
      assertThat(cache.localSize()).isOne();
      assertThat(cache.get("answer", _ -> "42")).isEqualTo("42");
      assertThat(cache.get("answer")).isEqualTo("42");

      cache.invalidateAll();

      assertThat(Commands.to(node).dbsize()).isZero();
      assertThat(cache.stats().remoteFailures()).isZero();
    }
  }

  @Test
  void failureNamesAMissingPermission() {
    try (RedisServer node = startLoneNode()) {
      Commands.to(node)
          .aclSetuser("default", new AclSetuserArgs().removeCommand(CommandType.CLUSTER));

      try (TieredCache<String, String> cache = cacheAt(node.uri())) {
        assertThatThrownBy(() -> cache.put("greeting", "hello"))
            .hasMessageContainingAll("NOPERM", "cluster");
      }
    }
  }

  @Test
  void nodesWithoutAnEndpointAreReachedAtTheHostThatWasAsked() {
    try (RedisCluster cluster = RedisCluster.startOrSkip()) {
      for (RedisServer server : cluster.servers()) {
        Commands.to(server).configSet("cluster-preferred-endpoint-type", "unknown-endpoint");
      }
      try (TieredCache<String, String> cache = cacheAt(cluster.primary(0).uri())) {
        Random random = new Random(1);
        Runnable traffic = () -> TAGS.forEach(key -> changeAndRead(cache, key, random));

        cluster.move(SLOTS.getFirst(), traffic);

        traffic.run();
        assertThat(cache.stats().remoteFailures()).isZero();
      }
    }
  }

  private static RedisServer startLoneNode() {
    RedisServer node = RedisServer.startOrSkip("--cluster-enabled", "yes");
    RedisCommands<String, String> commands = Commands.to(node);
    commands.clusterAddSlots(IntStream.range(0, SlotHash.SLOT_COUNT).toArray());
    await()
        .atMost(RedisServer.TIME_LIMIT)
        .until(() -> commands.clusterInfo().contains("cluster_state:ok"));
    return node;
  }
}
