package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.redis.RedisLocks;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Redlock on five independent nodes, and the two ways in which it gives a lock to two holders. */
class RedlockExampleTest {
  private static final CoordinationOptions OPTIONS =
      CoordinationOptions.ofDefaults()
          .withPrefix("shop")
          .withTimeToLive(Duration.ofMinutes(1))
          .withTimeout(Duration.ofMinutes(1));

  @AutoClose private RedisServer server;
  private final List<RedisClient> clients = new ArrayList<>();

  /** Five databases of one server stand in for five servers. */
  private final List<RedisCommands<String, String>> servers = new ArrayList<>();

  private final List<LockProvider> nodes = new ArrayList<>();

  @BeforeEach
  void connect() {
    server = RedisServer.startOrSkip();
    for (int database = 1; database <= 5; database++) {
      RedisClient redis = RedisClient.create(server.uri() + "/" + database);
      clients.add(redis);
      servers.add(redis.connect().sync());
      nodes.add(RedisLocks.of(redis, OPTIONS));
    }
  }

  @AfterEach
  void disconnect() {
    nodes.forEach(LockProvider::close);
    clients.forEach(RedisClient::close);
  }

  // snippet: redlock
  /** Returns holds on a majority of five nodes, or none. */
  static List<DistributedLock.Hold> redlock(List<LockProvider> reachable, String name) {
    List<DistributedLock.Hold> holds = new ArrayList<>();
    for (LockProvider node : reachable) {
      try {
        node.lock(name).tryAcquire().ifPresent(holds::add);
      } catch (BackendUnavailableException e) {
        // A minority may be down.
      }
    }
    // The first leases may have run out while the last ones were requested.
    if (holds.stream().filter(DistributedLock.Hold::isHeld).count() >= 3) {
      return holds;
    }
    holds.forEach(DistributedLock.Hold::close);
    return List.of();
  }

  // end

  @Test
  void twoMajoritiesOverlapSoOnlyOneClientSucceeds() {
    assertThat(redlock(nodes.subList(0, 3), "report")).hasSize(3);

    assertThat(redlock(nodes, "report")).isEmpty();
    assertThat(nodes.get(4).lock("report").tryAcquire())
        .as("the loser has released its minority")
        .isPresent();
  }

  @Test
  void clockThatJumpsOnOneNodeMakesTwoHolders() {
    assertThat(redlock(nodes.subList(0, 3), "report")).isNotEmpty();

    servers.get(2).pexpireat("shop/locks/report", 1); // its clock passes the expiry

    assertThat(redlock(nodes.subList(2, 5), "report")).isNotEmpty();
  }

  @Test
  void nodeThatRestartsWithoutItsDataMakesTwoHolders() {
    assertThat(redlock(nodes.subList(0, 3), "report")).isNotEmpty();

    servers.get(2).flushdb();

    assertThat(redlock(nodes.subList(2, 5), "report")).isNotEmpty();
  }
}
