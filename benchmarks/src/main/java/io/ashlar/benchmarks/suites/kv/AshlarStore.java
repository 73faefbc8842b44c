package io.ashlar.benchmarks.suites.kv;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.network.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Ashlar in memory, with its defaults: linearizable, with majorities of three replicas. */
public final class AshlarStore implements StoreSystem {
  static final BucketOptions LAST_WRITE_WINS =
      BucketOptions.ofDefaults().withConsistency(Consistency.LAST_WRITE_WINS);

  private static final long POLL_NANOS = 1_000_000;

  /** Covers the start of other processes. It ends with the first call, before anything is timed. */
  private static final Duration STARTUP_WAIT = Duration.ofMinutes(2);

  /** Called by name. */
  public AshlarStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    return Node.of(
        KvNode.builder(cluster(index, ports)).startupWait(STARTUP_WAIT).serveClients().build(),
        "entries",
        BucketOptions.ofDefaults());
  }

  @Override
  public StoreNode connect(List<Integer> ports) {
    return Node.of(
        KvClient.builder(Cluster.ofClient(members(ports))).startupWait(STARTUP_WAIT).build(),
        "entries",
        BucketOptions.ofDefaults());
  }

  static Cluster cluster(int index, List<Integer> ports) {
    return Cluster.of("node-" + index, members(ports));
  }

  static String[] members(List<Integer> ports) {
    return IntStream.range(0, ports.size())
        .mapToObj(member -> "node-" + member + "=127.0.0.1:" + ports.get(member))
        .toArray(String[]::new);
  }

  /** Waits for a condition. */
  static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * A node or a client.
   *
   * @param bucket the bucket with all entries
   */
  record Node(KvStore store, Bucket<byte[], byte[]> bucket) implements StoreNode {
    static Node of(KvStore store, String name, BucketOptions options) {
      return new Node(store, store.bucket(name, byte[].class, byte[].class, options));
    }

    @Override
    public void awaitAll() {
      await(this::isHealthy);
    }

    private boolean isHealthy() {
      try {
        return store.status().isHealthy();
      } catch (NotEnoughReplicasException e) {
        return false;
      }
    }

    @Override
    public Optional<StoreNode> lastWriteWins() {
      return Optional.of(of(store, "timestamped", LAST_WRITE_WINS));
    }

    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return bucket.putAsync(key, value);
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return bucket.getAsync(key);
    }

    @Override
    public void putAndWait(byte[] key, byte[] value) {
      bucket.put(key, value);
    }

    @Override
    public byte @Nullable [] getAndWait(byte[] key) {
      return bucket.get(key);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
