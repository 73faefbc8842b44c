package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.redis.RedisLocks;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class RedisBackendTest extends DistributedLockContract {
  RedisBackendTest() {
    super(Backend.REDIS);
  }

  @Test
  void lockSurvivesASilentConnection() {
    assertLockSurvivesASilentConnection(Duration.ofSeconds(2));
  }

  @Test
  void hasNoTokensAndSaysWhy() {
    DistributedLock lock = clients.locks().lock("report");

    assertThat(lock.hasTokens()).isFalse();
    assertThatThrownBy(lock.acquire()::token)
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("failover");
  }

  @Test
  void failoverGivesTheLockToASecondHolder() {
    RedisServer primary = clients.closing(RedisServer.startOrSkip());
    Cable replication = clients.closing(new Cable(primary.port()));
    RedisServer replica =
        clients.closing(
            RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(replication.port())));
    StatefulRedisConnection<String, String> second =
        clients.closing(RedisClient.create(replica.uri())).connect();
    Clients.eventually()
        .until(() -> second.sync().info("replication").contains("master_link_status:up"));

    replication.cut(); // the replica lags
    DistributedLock.Hold first =
        clients.locks(primary.port(), clients.options).lock("report").acquire();
    second.sync().replicaofNoOne();

    assertThat(clients.locks(replica.port(), clients.options).lock("report").tryAcquire())
        .isPresent();
    assertThat(first.isHeld()).isTrue();
  }

  @Test
  void holderLosesALockWhoseKeyWasDeleted() {
    // Time stands still within the lease, so only the response to a renewal can end the hold.
    AtomicLong nanos = new AtomicLong();
    CoordinationOptions options =
        clients.options.withTimeToLive(Duration.ofSeconds(40)).withTicker(nanos::get);
    DistributedLock.Hold hold =
        clients.locks(Backend.REDIS.port(), options).lock("report").acquire();

    clients
        .closing(RedisClient.create("redis://127.0.0.1:" + Backend.REDIS.port()))
        .connect()
        .sync()
        .del(clients.name + "/locks/report");
    nanos.set(Duration.ofSeconds(20).toNanos());

    Clients.eventually().until(() -> !hold.isHeld());
  }

  @Test
  void keyWithoutAnExpiryIsReportedAsAnError() {
    clients
        .closing(RedisClient.create("redis://127.0.0.1:" + Backend.REDIS.port()))
        .connect()
        .sync()
        .hset(clients.name + "/locks/report", "a", "b");

    assertThatThrownBy(clients.locks().lock("report")::acquire)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("never expires");
  }

  @Test
  void serverWithoutScriptsGrantsNoLock() {
    RedisServer limited =
        clients.closing(RedisServer.startOrSkip("--rename-command", "EVAL", "HIDDEN"));
    LockProvider locks = clients.locks(limited.port(), clients.options);

    assertThatThrownBy(locks.lock("report")::tryAcquire)
        .isInstanceOf(BackendUnavailableException.class)
        .hasMessageContaining("unknown command");
  }

  @Test
  void worksOnARedisCluster() {
    RedisServer node =
        clients.closing(
            RedisServer.startOrSkip(
                "--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1"));
    var operator = clients.closing(RedisClient.create(node.uri())).connect().sync();
    operator.clusterAddSlots(IntStream.range(0, 16_384).toArray());
    Clients.eventually().until(() -> operator.clusterInfo().contains("cluster_state:ok"));
    LockProvider locks =
        clients.closing(
            RedisLocks.of(clients.closing(RedisClusterClient.create(node.uri())), clients.options));

    assertThat(locks.lock("report").tryAcquire()).isPresent();
    assertThat(locks.lock("report").tryAcquire()).isEmpty();
    assertThat(locks.tryReserve("report", Instant.MAX)).isPresent();
  }

  /** The application has disabled Lettuce's reconnects, because they can repeat commands. */
  @Test
  void locksRecoverFromAResetWithoutAutoReconnect() {
    Cable cable = clients.cable();
    RedisClient client = clients.closing(RedisClient.create("redis://127.0.0.1:" + cable.port()));
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    LockProvider locks = clients.closing(RedisLocks.of(client, clients.options));

    cable.cut();
    cable.heal();

    assertThat(locks.lock("report").tryAcquire(Clients.LONG)).isPresent();
  }

  /** The application's command timeout expires before the timeout of the locks. */
  @Test
  void locksRecoverFromASilentConnectionWithAShortCommandTimeout() {
    Cable cable = clients.cable();
    RedisClient client = clients.closing(RedisClient.create("redis://127.0.0.1:" + cable.port()));
    client.setOptions(
        ClientOptions.builder()
            .timeoutOptions(TimeoutOptions.enabled(Duration.ofMillis(200)))
            .build());
    LockProvider locks = clients.closing(RedisLocks.of(client, clients.options));

    cable.silence();

    awaitAnyLock(locks);
  }

  /** A dead primary sends no redirect, and by default Lettuce 6 never refreshes the topology. */
  @Test
  void locksFollowAFailoverInARedisCluster() {
    String[] settings = {"--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1"};
    RedisServer primary = clients.closing(RedisServer.startOrSkip(settings));
    RedisServer replica = clients.closing(RedisServer.start(settings));
    RedisClient operator = clients.closing(RedisClient.create(primary.uri()));
    var first = operator.connect().sync();
    var second = clients.closing(RedisClient.create(replica.uri())).connect().sync();
    first.clusterAddSlots(IntStream.range(0, 16_384).toArray());
    Clients.eventually()
        .ignoreExceptionsInstanceOf(RedisException.class)
        .until(() -> {
          second.clusterMeet("127.0.0.1", primary.port());
          return second.clusterReplicate(first.clusterMyId()).equals("OK");
        });
    Clients.eventually()
        .until(() ->
            first.clusterNodes().contains("slave")
                && second.clusterInfo().contains("cluster_state:ok"));
    operator.close();
    RedisClusterClient client = clients.closing(RedisClusterClient.create(primary.uri()));
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder().disableAllAdaptiveRefreshTriggers().build())
            .build());
    LockProvider locks =
        clients.closing(
            RedisLocks.of(client, clients.options.withTimeToLive(Duration.ofSeconds(4))));
    awaitAnyLock(locks);

    primary.kill();
    second.clusterFailover(false, true);

    awaitAnyLock(locks);
  }

  /**
   * Uses a new name for each attempt, because a request that has failed may have taken its lock.
   */
  private static void awaitAnyLock(LockProvider locks) {
    Clients.eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(() -> locks.lock(UUID.randomUUID().toString()).tryAcquire().isPresent());
  }
}
