package io.ashlar.benchmarks.kv;

import io.ashlar.benchmarks.remote.Polling;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.network.Cluster;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Ashlar with its defaults: reads and writes are linearizable, and wait for two replicas. */
final class AshlarStore implements ReplicatedStore {
  /** Many JVMs start slowly when they share a few cores. */
  private static final Duration STARTUP_WAIT = Duration.ofMinutes(2);

  private final boolean isOnDisk;

  private AshlarStore(boolean isOnDisk) {
    this.isOnDisk = isOnDisk;
  }

  static ReplicatedStore inMemory() {
    return new AshlarStore(/* isOnDisk= */ false);
  }

  /** By default, a write returns when two replicas have forced it to their disks. */
  static ReplicatedStore onDisk() {
    return new AshlarStore(/* isOnDisk= */ true);
  }

  @Override
  public Closeable serve(int index, List<Integer> ports) throws IOException {
    Cluster cluster = Cluster.of("node" + index, members(ports));
    if (!isOnDisk) {
      return start(KvNode.builder(cluster))::close;
    }
    TemporaryFolder folder = new TemporaryFolder();
    KvNode node = start(KvNode.builder(cluster.withDirectory(folder.path())));
    return () -> {
      node.close();
      folder.close();
    };
  }

  private static KvNode start(KvNodeBuilder builder) {
    return builder.startupWait(STARTUP_WAIT).serveClients().build();
  }

  private static KvClient clientOf(List<Integer> ports) {
    KvClient client =
        KvClient.builder(Cluster.ofClient(members(ports))).startupWait(STARTUP_WAIT).build();
    Polling.await("all nodes", () -> isHealthy(client));
    return client;
  }

  @Override
  public Registers connectToRegisters(List<Integer> ports) {
    KvClient client = clientOf(ports);
    ConditionalBucket<Long, byte[]> bucket =
        client.conditionalBucket("registers", Long.class, byte[].class);
    return new Registers() {
      @Override
      public byte @Nullable [] get(long key) {
        return bucket.get(key);
      }

      @Override
      public void put(long key, byte[] value) {
        bucket.put(key, value);
      }

      @Override
      public boolean compareAndSet(long key, byte[] expected, byte[] value) {
        return bucket.compareAndSet(key, expected, value);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  @Override
  public Counter connectToCounter(List<Integer> ports) {
    KvClient client = clientOf(ports);
    ConditionalBucket<Long, Long> bucket =
        client.conditionalBucket("counters", Long.class, Long.class);
    return new Counter() {
      @Override
      public long increment() {
        return Objects.requireNonNull(bucket.update(0L, old -> old == null ? 1 : old + 1));
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  @Override
  public Client connect(List<Integer> ports) {
    KvClient client = clientOf(ports);
    Bucket<Long, byte[]> bucket = client.bucket("entries", Long.class, byte[].class);
    return new Client() {
      @Override
      public byte @Nullable [] get(long key) {
        return bucket.get(key);
      }

      @Override
      public void put(long key, byte[] value) {
        bucket.put(key, value);
      }

      @Override
      public CompletionStage<byte @Nullable []> getAsync(long key) {
        return bucket.getAsync(key);
      }

      @Override
      public CompletionStage<?> putAsync(long key, byte[] value) {
        return bucket.putAsync(key, value);
      }

      @Override
      public CompletionStage<?> putAsync(long key, byte[] value, Duration timeToLive) {
        return bucket.putAsync(key, value, timeToLive);
      }

      @Override
      public boolean containsKey(long key) {
        return bucket.containsKey(key);
      }

      @Override
      public long size() {
        return bucket.size();
      }

      @Override
      public long scan() {
        long bytes = 0;
        for (Map.Entry<Long, byte[]> entry : bucket.entries()) {
          Objects.requireNonNull(entry.getKey());
          bytes += entry.getValue().length;
        }
        return bytes;
      }

      @Override
      public void clear() {
        bucket.clear();
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  private static boolean isHealthy(KvClient client) {
    try {
      return client.status().isHealthy();
    } catch (NotEnoughReplicasException stillStarting) {
      return false;
    }
  }

  static String[] members(List<Integer> ports) {
    return IntStream.range(0, ports.size())
        .mapToObj(index -> "node" + index + "=127.0.0.1:" + ports.get(index))
        .toArray(String[]::new);
  }
}
