package io.ashlar.benchmarks.suites.kv;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Hazelcast with two synchronous backups: a write is acknowledged by all three replicas, and a read
 * asks the primary one. Old values are not returned, and nothing is counted.
 */
public final class HazelcastStore implements StoreSystem {
  private static final String MAP = "entries";
  private static final long POLL_NANOS = 1_000_000;

  /** Called by name. */
  public HazelcastStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    Config config =
        new Config()
            .setClusterName("bench-" + ports.get(0))
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.logging.type", "none")
            .setProperty("hazelcast.wait.seconds.before.join", "0")
            .setProperty("hazelcast.operation.thread.count", "2")
            .addMapConfig(
                new MapConfig(MAP)
                    .setInMemoryFormat(InMemoryFormat.BINARY)
                    .setBackupCount(2)
                    .setStatisticsEnabled(false));
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(ports.get(index)).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    JoinConfig join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true);
    ports.forEach(port -> join.getTcpIpConfig().addMember("127.0.0.1:" + port));
    HazelcastInstance instance = Hazelcast.newHazelcastInstance(config);
    return new Node(instance, instance.getMap(MAP), ports.size(), false);
  }

  /** Returns the default client, which sends each key to the member that owns it. */
  @Override
  public StoreNode connect(List<Integer> ports) {
    ClientConfig config =
        new ClientConfig()
            .setClusterName("bench-" + ports.get(0))
            .setProperty("hazelcast.logging.type", "none");
    ports.forEach(port -> config.getNetworkConfig().addAddress("127.0.0.1:" + port));
    HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
    return new Node(client, client.getMap(MAP), ports.size(), true);
  }

  /**
   * A member or a client.
   *
   * @param instance the member
   * @param map the map with all entries
   * @param size how many members there will be
   */
  private record Node(
      HazelcastInstance instance, IMap<byte[], byte[]> map, int size, boolean isClient)
      implements StoreNode {
    @Override
    public void awaitAll() {
      while (instance.getCluster().getMembers().size() < size
          || (!isClient && !instance.getPartitionService().isClusterSafe())) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }

    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return map.setAsync(key, value).toCompletableFuture();
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return map.getAsync(key).toCompletableFuture();
    }

    @Override
    public void putAndWait(byte[] key, byte[] value) {
      map.set(key, value);
    }

    @Override
    public byte @Nullable [] getAndWait(byte[] key) {
      return map.get(key);
    }

    @Override
    public void close() {
      instance.getLifecycleService().terminate();
    }
  }
}
