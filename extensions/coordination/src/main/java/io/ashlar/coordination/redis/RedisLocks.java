package io.ashlar.coordination.redis;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.LockProvider;
import io.ashlar.coordination.engine.Locks;
import io.ashlar.coordination.engine.Scope;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Locks on one Redis server or a Redis Cluster: {@code SET NX PX}, renewed and released by scripts.
 * Needs Lettuce.
 *
 * <p><b>A failover can break these locks.</b> Redis replicates asynchronously, so a promoted
 * replica may not have the key, and grants the lock a second time. So does a server that restarts
 * without its data or evicts the key. For the same reason there are no fencing tokens. Use these
 * locks to avoid duplicate work, not to protect data.
 *
 * <p>One thread in each process polls for a taken lock about every 20 milliseconds, and the
 * processes are served in no particular order. The locks open their own connection, and replace it
 * if it stops responding or its server has become a replica.
 */
public final class RedisLocks {
  private RedisLocks() {}

  /**
   * {@return locks on one server, with the default options}
   *
   * @param client a client that was created with the server's URI; the locks do not close it
   * @throws RedisConnectionException if the server is unreachable
   */
  public static LockProvider of(RedisClient client) {
    return of(client, CoordinationOptions.ofDefaults());
  }

  /**
   * {@return locks on one server}
   *
   * @param client a client that was created with the URI of the server or its sentinels; the locks
   *     do not close it
   * @param options the options
   * @throws RedisConnectionException if the server is unreachable
   */
  public static LockProvider of(RedisClient client, CoordinationOptions options) {
    return open(
        options,
        () -> {
          var connection = client.connect();
          return new ScriptRunner.Connection(connection, connection.async());
        });
  }

  /**
   * {@return locks on a Redis Cluster} If a shard does not respond, the locks refresh the client's
   * view of the topology, so they follow a failover without a periodic refresh.
   *
   * @param client the cluster client; the locks do not close it
   * @param options the options
   * @throws RedisConnectionException if the cluster is unreachable
   */
  public static LockProvider of(RedisClusterClient client, CoordinationOptions options) {
    AtomicBoolean hasConnected = new AtomicBoolean();
    return open(
        options,
        () -> {
          if (hasConnected.getAndSet(true)) {
            client.refreshPartitions();
          }
          var connection = client.connect();
          return new ScriptRunner.Connection(connection, connection.async());
        });
  }

  private static LockProvider open(
      CoordinationOptions options, Supplier<ScriptRunner.Connection> connector) {
    Scope scope = new Scope(options, "Redis");
    ScriptRunner scripts = new ScriptRunner(connector, options);
    LockProvider locks =
        new Locks(scope, new ExpiringKeys(scope, scripts), new HashRegisters(scripts));
    locks.onClose(scripts::close);
    return locks;
  }
}
