package io.ashlar.benchmarks.kv;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Watch;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ashlar's Raft map with its log in memory. All keys go through one leader. */
final class RaftMapStore implements ReplicatedStore {
  @Override
  public Closeable serve(int index, List<Integer> ports) {
    Cluster cluster = Cluster.of("node" + index, AshlarStore.members(ports));
    RaftNode node =
        RaftNode.builder(cluster)
            .inMemory()
            .stateMachine(new MapStateMachine())
            .serveClients()
            .build();
    return node::close;
  }

  @Override
  public Client connect(List<Integer> ports) {
    throw new UnsupportedOperationException(
        "the Raft map takes part only in compare-and-set and watches");
  }

  private static RaftClient clientOf(List<Integer> ports) {
    return RaftClient.builder(Cluster.ofClient(AshlarStore.members(ports)))
        .timeout(Duration.ofMinutes(2))
        .build();
  }

  @Override
  public WatchedMap connectToWatchedMap(List<Integer> ports) {
    RaftClient client = clientOf(ports);
    ReplicatedMap map = ReplicatedMap.of(client);
    map.put("ready", new byte[1]);
    return new WatchedMap() {
      @Override
      public void put(String key, byte[] value) {
        map.put(key, value);
      }

      @Override
      public void watch(String prefix, Runnable onChange) {
        follow(map.watch(prefix, map.list(prefix).revision()), onChange);
      }

      @Override
      public void close() {
        map.close();
        client.close();
      }
    };
  }

  private static void follow(Watch watch, Runnable onChange) {
    var _ =
        watch
            .nextAsync()
            .thenAccept(events -> {
              events.forEach(event -> onChange.run());
              follow(watch, onChange);
            });
  }

  @Override
  public Registers connectToRegisters(List<Integer> ports) {
    RaftClient client = clientOf(ports);
    ReplicatedMap map = ReplicatedMap.of(client);
    return new Registers() {
      @Override
      public byte @Nullable [] get(long key) {
        return map.get(Long.toString(key));
      }

      @Override
      public void put(long key, byte[] value) {
        map.put(Long.toString(key), value);
      }

      @Override
      public boolean compareAndSet(long key, byte[] expected, byte[] value) {
        return map.compareAndSet(Long.toString(key), expected, value);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}
