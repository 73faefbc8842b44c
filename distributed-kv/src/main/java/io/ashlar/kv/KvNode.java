package io.ashlar.kv;

import io.ashlar.kv.node.KvSettings;
import io.ashlar.kv.node.NodeRuntime;
import io.ashlar.kv.node.QuorumBucket;
import io.ashlar.kv.node.QuorumSiblingBucket;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import java.util.Objects;

/**
 * A node of a replicated key-value store without a leader, embedded in the process that uses it.
 *
 * <pre>{@code
 * KvNode ada = KvNode.builder(Cluster.of("ada", "ada=host1:7000,bob=host2:7000")).build();
 * Bucket<String, String> capitals = ada.bucket("capitals", String.class, String.class);
 * capitals.put("France", "Paris");
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * Each key has N replicas, which are nodes that hold a copy. Any node accepts calls. A write has
 * succeeded when W replicas have it, and a read compares R of them. No node is special, so the loss
 * of one interrupts nothing. (G. DeCandia and others, <i>Dynamo: Amazon's Highly Available
 * Key-value Store</i>, SOSP 2007.)
 *
 * <h2>What it guarantees</h2>
 *
 * That depends on the bucket, and the README has a table with the shortest sequence of events that
 * breaks each next stronger guarantee. R + W &gt; N alone is not strong consistency: two clients
 * that write at the same time both succeed, and one of the writes is lost, unless the bucket keeps
 * siblings.
 *
 * <h2>Threads</h2>
 *
 * All methods are thread-safe. One thread carries out all calls of the node. Futures are completed
 * by that thread, so dependent stages must not block: use {@code thenApplyAsync} and the like. The
 * thread is a daemon and does not keep the process running. While calls are in progress, the thread
 * of the default transport polls for responses for up to 30 microseconds before it sleeps.
 */
public final class KvNode implements AutoCloseable {

  private final NodeRuntime runtime;

  KvNode(KvSettings settings) {
    this.runtime = NodeRuntime.start(settings);
  }

  /**
   * Returns the builder of a node with connections of its own.
   *
   * <p>The names of the members must be the same on all nodes. A node that returns under its name
   * is the same node, whatever its address.
   *
   * <p>Without a directory, all buckets are in memory. Do not restore a directory from a backup:
   * the node would treat the old data as complete. With an empty directory, it copies everything
   * from the others.
   *
   * @param cluster the members and this node, whose data go into the subdirectory {@code kv}
   * @return a builder whose options all have defaults
   */
  public static KvNodeBuilder builder(Cluster cluster) {
    return new KvNodeBuilder(Objects.requireNonNull(cluster, "cluster"), null);
  }

  /**
   * Returns the builder of a node that shares its port and its event loop with other modules.
   *
   * @param peers their cluster is used as in {@link #builder(Cluster)}; they stay open
   * @return a builder whose options all have defaults
   */
  public static KvNodeBuilder builder(Peers peers) {
    return new KvNodeBuilder(peers.cluster(), peers);
  }

  /**
   * Returns a bucket with the default options, in which the last write wins.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> Bucket<K, V> bucket(String bucket, Class<K> keyType, Class<V> valueType) {
    return bucket(bucket, keyType, valueType, BucketOptions.ofDefaults());
  }

  /**
   * Returns a bucket in which the last write wins.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param options the same on all nodes
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> Bucket<K, V> bucket(
      String bucket, Class<K> keyType, Class<V> valueType, BucketOptions options) {
    BucketSpec spec = spec(bucket, false, options);
    return new QuorumBucket<>(
        runtime.open(spec, keyType, valueType),
        options.readQuorumOf(spec.replicas()),
        options.timeToLiveMillis());
  }

  /**
   * Returns a bucket with the default options that keeps concurrent values until a reader merges
   * them.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> SiblingBucket<K, V> siblingBucket(
      String bucket, Class<K> keyType, Class<V> valueType) {
    return siblingBucket(bucket, keyType, valueType, BucketOptions.ofDefaults());
  }

  /**
   * Returns a bucket that keeps concurrent values until a reader merges them.
   *
   * @param bucket the name of the bucket
   * @param keyType the class of the keys: text, numbers, records, or {@code byte[]}
   * @param valueType the class of the values
   * @param options the same on all nodes
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the bucket
   * @throws KvException if the bucket exists with other options
   */
  public <K, V> SiblingBucket<K, V> siblingBucket(
      String bucket, Class<K> keyType, Class<V> valueType, BucketOptions options) {
    BucketSpec spec = spec(bucket, true, options);
    return new QuorumSiblingBucket<>(
        runtime.open(spec, keyType, valueType), options.readQuorumOf(spec.replicas()));
  }

  private BucketSpec spec(String bucket, boolean siblings, BucketOptions options) {
    KvSettings settings = runtime.settings();
    return options.spec(bucket, siblings, settings.hosts().size(), settings.hasDirectory());
  }

  NodeRuntime runtime() {
    return runtime;
  }

  /**
   * Returns the name of the node.
   *
   * @return the name of this node in its cluster
   */
  public String name() {
    return runtime.settings().name();
  }

  /**
   * Returns whether this node has copied everything that it may have lost, and so takes part in
   * reads. In a rolling restart, wait for this before you stop the next node. The result can be one
   * heartbeat old.
   *
   * @return false while the node copies data after its start
   */
  public boolean isReadable() {
    return runtime.status().readable();
  }

  /**
   * Explains the state of this node: whether it serves reads, and why another node is not
   * connected.
   *
   * @return a few lines for people
   */
  public String describe() {
    return runtime.describe();
  }

  /**
   * Stops the node, which remains a member of the cluster. Calls in progress fail. All acknowledged
   * writes are synced to disk, except for those of buckets in memory. Takes a few seconds at most.
   * Idempotent.
   */
  @Override
  public void close() {
    runtime.close();
  }

  @Override
  public String toString() {
    return runtime.toString();
  }
}
