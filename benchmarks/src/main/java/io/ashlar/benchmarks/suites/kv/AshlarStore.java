package io.ashlar.benchmarks.suites.kv;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.network.Cluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Ashlar in memory, with its defaults: three copies, of which two take part in each call. */
public final class AshlarStore implements StoreSystem {
  private static final long POLL_NANOS = 1_000_000;

  /** Called by name. */
  public AshlarStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    return new Node(KvNode.builder(cluster(index, ports)).build());
  }

  static Cluster cluster(int index, List<Integer> ports) {
    String[] members = new String[ports.size()];
    for (int member = 0; member < ports.size(); member++) {
      members[member] = "node-" + member + "=127.0.0.1:" + ports.get(member);
    }
    return Cluster.of("node-" + index, members);
  }

  /**
   * A node.
   *
   * @param node the node
   * @param bucket the bucket with all entries
   */
  record Node(KvNode node, Bucket<byte[], byte[]> bucket) implements StoreNode {
    Node(KvNode node) {
      this(node, node.bucket("entries", byte[].class, byte[].class));
    }

    @Override
    public void awaitAll() {
      boolean complete = false;
      while (!complete) {
        try {
          bucket.withQuorums(3, 3).put(Entries.key(0), Entries.value(0));
          complete = true;
        } catch (NotEnoughReplicasException e) {
          LockSupport.parkNanos(POLL_NANOS);
        }
      }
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
      node.close();
    }
  }
}
