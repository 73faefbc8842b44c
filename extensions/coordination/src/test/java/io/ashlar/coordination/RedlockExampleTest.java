package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lock on one Redis, Redlock on five, and the ways in which each gets two holders. */
class RedlockExampleTest {
  private static final Duration LEASE = Duration.ofMinutes(1);

  @AutoClose private RedisServer server;
  private final List<RedisClient> clients = new ArrayList<>();

  /** Five databases of one server stand in for five servers. */
  private final List<RedisCommands<String, String>> nodes = new ArrayList<>();

  @BeforeEach
  void start() {
    server = RedisServer.startOrSkip();
    for (int database = 1; database <= 5; database++) {
      nodes.add(connect(server.uri() + "/" + database));
    }
  }

  private RedisCommands<String, String> connect(String uri) {
    RedisClient client = RedisClient.create(uri);
    clients.add(client);
    return client.connect().sync();
  }

  @AfterEach
  void disconnect() {
    clients.forEach(RedisClient::close);
  }

  // snippet: redis lock
  /** The owner is a random value. The expiry frees the lock of a dead holder. */
  static boolean tryLock(RedisCommands<String, String> redis, String name, String owner) {
    return "OK".equals(redis.set(name, owner, SetArgs.Builder.nx().px(LEASE)));
  }

  /** One script compares and deletes, so a former holder cannot release its successor's lock. */
  static void unlock(RedisCommands<String, String> redis, String name, String owner) {
    String script = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
    redis.eval(script, ScriptOutputType.STATUS, new String[] {name}, owner);
  }

  // end

  // snippet: redlock
  /** Returns whether the owner has locked a majority of five nodes. */
  static boolean redlock(List<RedisCommands<String, String>> reachable, String name, String owner) {
    long start = System.nanoTime();
    long locked = reachable.stream().filter(node -> tryLock(node, name, owner)).count();
    // The first leases may have run out while the last ones were requested.
    if (locked >= 3 && System.nanoTime() - start < LEASE.toNanos()) {
      return true;
    }
    reachable.forEach(node -> unlock(node, name, owner));
    return false;
  }

  // end

  @Test
  void formerHolderCannotReleaseTheLockOfItsSuccessor() {
    RedisCommands<String, String> redis = nodes.get(0);
    assertThat(tryLock(redis, "report", "ann")).isTrue();
    assertThat(tryLock(redis, "report", "bob")).isFalse();

    redis.pexpireat("report", 1); // Ann is suspended beyond her lease.
    assertThat(tryLock(redis, "report", "bob")).isTrue();
    unlock(redis, "report", "ann");

    assertThat(redis.get("report")).isEqualTo("bob");
  }

  @Test
  void failoverGivesTheLockToASecondHolder() {
    try (RedisServer second = RedisServer.start()) {
      RedisCommands<String, String> primary = nodes.get(0);
      RedisCommands<String, String> replica = connect(second.uri() + "/1");
      primary.configSet("repl-diskless-sync-delay", "0");
      replica.replicaof("127.0.0.1", server.port());
      assertThat(primary.waitForReplication(1, 30_000)).as("connected replicas").isOne();

      replica.replicaof("127.0.0.1", 1); // A partition, which the primary does not wait for.
      assertThat(tryLock(primary, "report", "ann")).isTrue();
      replica.replicaofNoOne();

      assertThat(tryLock(replica, "report", "bob")).isTrue();
    }
  }

  @Test
  void twoMajoritiesOverlapSoOnlyOneClientSucceeds() {
    assertThat(redlock(nodes.subList(0, 3), "report", "ann")).isTrue();

    assertThat(redlock(nodes, "report", "bob")).isFalse();
    assertThat(nodes.get(4).get("report")).as("the loser has released its minority").isNull();
  }

  @Test
  void clockThatJumpsOnOneNodeMakesTwoHolders() {
    assertThat(redlock(nodes.subList(0, 3), "report", "ann")).isTrue();

    nodes.get(2).pexpireat("report", 1); // Its clock passes the expiry.

    assertThat(redlock(nodes.subList(2, 5), "report", "bob")).isTrue();
  }

  @Test
  void nodeThatRestartsWithoutItsDataMakesTwoHolders() {
    assertThat(redlock(nodes.subList(0, 3), "report", "ann")).isTrue();

    nodes.get(2).flushdb();

    assertThat(redlock(nodes.subList(2, 5), "report", "bob")).isTrue();
  }
}
