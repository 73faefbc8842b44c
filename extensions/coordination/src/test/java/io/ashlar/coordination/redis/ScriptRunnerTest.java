package io.ashlar.coordination.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class ScriptRunnerTest {
  @Test
  void callsThatTimeOutShareOneAttemptToReconnect() {
    AtomicInteger attempts = new AtomicInteger();
    Semaphore mayConnect = new Semaphore(1);
    try (RedisServer server = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(server.uri())) {
      ScriptRunner scripts =
          new ScriptRunner(
              () -> {
                attempts.incrementAndGet();
                mayConnect.acquireUninterruptibly();
                var silent = client.connect();
                silent.setAutoFlushCommands(false);
                return new ScriptRunner.Connection(silent, silent.async());
              },
              CoordinationOptions.ofDefaults().withTimeout(Duration.ofMillis(100)));

      for (int call = 0; call < 4; call++) {
        assertThatThrownBy(() -> scripts.call("return {}", "key"))
            .hasMessageContaining("has not responded");
      }
      eventually().until(mayConnect::hasQueuedThreads);
      assertThat(attempts).hasValue(2);

      scripts.close();
      scripts.close();
      mayConnect.release();
      assertThatThrownBy(() -> scripts.call("return {}", "key")).hasMessageContaining("closed");
    }
  }

  /**
   * After a switchover, the address leads to the new primary, but the old connection stays open.
   */
  @Test
  void connectionToADemotedPrimaryIsReplaced() {
    try (RedisServer first = RedisServer.startOrSkip();
        RedisServer second = RedisServer.start();
        RedisClient client = RedisClient.create()) {
      AtomicReference<RedisURI> primary = new AtomicReference<>(RedisURI.create(first.uri()));
      ScriptRunner scripts =
          new ScriptRunner(
              () -> {
                var connection = client.connect(primary.get());
                return new ScriptRunner.Connection(connection, connection.async());
              },
              CoordinationOptions.ofDefaults()
                  .withTimeout(Duration.ofMinutes(1))
                  .withTimeToLive(Duration.ofHours(1)));
      String increment = "return {redis.call('incr', KEYS[1])}";

      client
          .connect(primary.getAndSet(RedisURI.create(second.uri())))
          .sync()
          .replicaof("127.0.0.1", second.port());

      assertThatThrownBy(() -> scripts.call(increment, "key")).hasMessageContaining("READONLY");
      assertThat(scripts.call(increment, "key")).containsExactly(1L);
      scripts.close();
    }
  }

  /** A suspended shard causes a timeout, and then also blocks the handshake of a new connection. */
  @Test
  void clusterConnectionStaysInUseUntilItsReplacementIsReady() {
    Semaphore mayConnect = new Semaphore(1);
    try (RedisServer node =
            RedisServer.startOrSkip(
                "--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1");
        RedisClient operator = RedisClient.create(node.uri());
        RedisClusterClient client = RedisClusterClient.create(node.uri())) {
      var commands = operator.connect().sync();
      commands.clusterAddSlots(IntStream.range(0, 16_384).toArray());
      eventually().until(() -> commands.clusterInfo().contains("cluster_state:ok"));
      var connection = client.connect();
      ScriptRunner scripts =
          new ScriptRunner(
              () -> {
                mayConnect.acquireUninterruptibly();
                return new ScriptRunner.Connection(connection, connection.async());
              },
              CoordinationOptions.ofDefaults().withTimeout(Duration.ofMillis(200)));

      connection.setAutoFlushCommands(false);
      assertThatThrownBy(() -> scripts.call("return {}", "key"))
          .hasMessageContaining("has not responded");
      eventually().until(mayConnect::hasQueuedThreads);
      connection.setAutoFlushCommands(true);

      eventually()
          .ignoreException(BackendUnavailableException.class)
          .until(() -> scripts.call("return {}", "key").isEmpty());
      scripts.close();
      mayConnect.release();
    }
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(1));
  }
}
