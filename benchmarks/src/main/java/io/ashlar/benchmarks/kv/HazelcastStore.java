package io.ashlar.benchmarks.kv;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.util.ConcurrencyUtil;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.ashlar.benchmarks.remote.Polling;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hazelcast with two synchronous backups. Its guarantees differ from Ashlar's: a write waits for
 * all three replicas, and a read goes only to the primary replica.
 */
final class HazelcastStore implements ReplicatedStore {
  private static final String HOST = "127.0.0.1";
  private static final String MAP = "entries";
  private static final int FACTORY_ID = 1;

  HazelcastStore() {
    // On a machine with two cores, Hazelcast would start a new thread for every callback.
    ConcurrencyUtil.setDefaultAsyncExecutor(ForkJoinPool.commonPool());
  }

  @Override
  public Closeable serve(int index, List<Integer> ports) {
    Config config =
        new Config()
            .setClusterName(clusterName(ports))
            .setProperty("hazelcast.logging.type", "none")
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false")
            .setProperty("hazelcast.wait.seconds.before.join", "0")
            .addMapConfig(new MapConfig(MAP).setBackupCount(2).setStatisticsEnabled(false));
    config.getSerializationConfig().addDataSerializableFactory(FACTORY_ID, id -> new Increment());
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(ports.get(index)).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(HOST);
    JoinConfig join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true);
    ports.forEach(port -> join.getTcpIpConfig().addMember(HOST + ":" + port));
    HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
    return member.getLifecycleService()::terminate;
  }

  /** Returns the default client, which sends each key to the member that owns it. */
  private static HazelcastInstance clientOf(List<Integer> ports) {
    ClientConfig config =
        new ClientConfig()
            .setClusterName(clusterName(ports))
            .setProperty("hazelcast.logging.type", "none");
    config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
    ports.forEach(port -> config.getNetworkConfig().addAddress(HOST + ":" + port));
    HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
    Polling.await("all members", () -> client.getCluster().getMembers().size() == ports.size());
    return client;
  }

  /**
   * Compare-and-set is atomic on the key's primary replica, but not linearizable during a network
   * partition.
   */
  @Override
  public Registers connectToRegisters(List<Integer> ports) {
    HazelcastInstance client = clientOf(ports);
    IMap<Long, byte[]> map = client.getMap(MAP);
    return new Registers() {
      @Override
      public byte @Nullable [] get(long key) {
        return map.get(key);
      }

      @Override
      public void put(long key, byte[] value) {
        map.put(key, value);
      }

      @Override
      public boolean compareAndSet(long key, byte[] expected, byte[] value) {
        return map.replace(key, expected, value);
      }

      @Override
      public void close() {
        client.shutdown();
      }
    };
  }

  /** The owner of the key runs the processor, and then each backup runs it again. */
  @Override
  public Counter connectToCounter(List<Integer> ports) {
    HazelcastInstance client = clientOf(ports);
    IMap<Long, Long> map = client.getMap(MAP);
    return new Counter() {
      @Override
      public long increment() {
        return map.executeOnKey(0L, new Increment());
      }

      @Override
      public void close() {
        client.shutdown();
      }
    };
  }

  /** Uses Hazelcast's fastest serialization, because Java's would dominate the cost of a call. */
  private static final class Increment
      implements EntryProcessor<Long, Long, Long>, IdentifiedDataSerializable {
    private static final long serialVersionUID = 1;

    @Override
    public Long process(Map.Entry<Long, Long> entry) {
      Long old = entry.getValue();
      long next = old == null ? 1 : old + 1;
      entry.setValue(next);
      return next;
    }

    @Override
    public int getFactoryId() {
      return FACTORY_ID;
    }

    @Override
    public int getClassId() {
      return 1;
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
  }

  @Override
  public Client connect(List<Integer> ports) {
    HazelcastInstance client = clientOf(ports);
    IMap<Long, byte[]> map = client.getMap(MAP);
    return new Client() {
      @Override
      public byte @Nullable [] get(long key) {
        return map.get(key);
      }

      @Override
      public void put(long key, byte[] value) {
        map.set(key, value);
      }

      @Override
      public CompletionStage<byte @Nullable []> getAsync(long key) {
        return map.getAsync(key);
      }

      @Override
      public CompletionStage<?> putAsync(long key, byte[] value) {
        return map.setAsync(key, value);
      }

      @Override
      public CompletionStage<?> putAsync(long key, byte[] value, Duration timeToLive) {
        return map.setAsync(key, value, timeToLive.toMillis(), TimeUnit.MILLISECONDS);
      }

      @Override
      public boolean containsKey(long key) {
        return map.containsKey(key);
      }

      @Override
      public long size() {
        return map.size();
      }

      @Override
      public long scan() {
        long bytes = 0;
        for (Map.Entry<Long, byte[]> entry : map.entrySet()) {
          Objects.requireNonNull(entry.getKey());
          bytes += entry.getValue().length;
        }
        return bytes;
      }

      @Override
      public void clear() {
        map.clear();
      }

      @Override
      public void close() {
        client.shutdown();
      }
    };
  }

  private static String clusterName(List<Integer> ports) {
    return "benchmark-" + ports.get(0);
  }
}
