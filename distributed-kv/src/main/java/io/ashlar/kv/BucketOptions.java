package io.ashlar.kv;

import io.ashlar.kv.bucket.QuorumBucket;
import io.ashlar.kv.bucket.Quorums;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.TopologyBuilder;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a bucket. Immutable: each method returns a modified copy.
 *
 * <pre>{@code
 * BucketOptions.ofDefaults().withReplicas(5).withStorage(BucketStorage.MEMORY)
 * }</pre>
 *
 * <p>The consistency model, replication factor and storage are fixed when the bucket is created,
 * and opening it with different values fails. If you do not set the replication factor or storage,
 * the existing bucket's values apply. The quorums and the length of the time to live affect only
 * calls through one {@link Bucket} object, so you can change them whenever you open the bucket.
 */
public final class BucketOptions {
  private static final BucketOptions DEFAULTS = new BucketOptions(null, 0, 0, 0, null, null);

  /** Null or zero for the default, in all fields. */
  final @Nullable Consistency consistency;

  final int replicas;
  final int readQuorum;
  final int writeQuorum;
  final @Nullable BucketStorage storage;
  final @Nullable Duration timeToLive;

  private BucketOptions(
      @Nullable Consistency consistency,
      int replicas,
      int readQuorum,
      int writeQuorum,
      @Nullable BucketStorage storage,
      @Nullable Duration timeToLive) {
    this.consistency = consistency;
    this.replicas = replicas;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
    this.storage = storage;
    this.timeToLive = timeToLive;
  }

  /**
   * {@return the default options} A bucket is linearizable, has three replicas, and uses majority
   * quorums. Its storage is {@link BucketStorage#SYNC} if the nodes have directories, otherwise
   * memory. Its values do not expire.
   */
  public static BucketOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Sets the consistency. Default: {@link Consistency#LINEARIZABLE}.
   *
   * @param consistency the consistency model, which must be the same wherever the bucket is opened
   * @return changed options
   */
  public BucketOptions withConsistency(Consistency consistency) {
    Objects.requireNonNull(consistency, "consistency");
    return new BucketOptions(consistency, replicas, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets the replication factor, known as N. Default: 3. A smaller cluster keeps such a bucket on
   * all its nodes, and adds replicas as it grows.
   *
   * @param replicas from 1 to 16, and at most the number of nodes
   * @return changed options
   * @throws IllegalArgumentException if the number is not from 1 to 16
   */
  public BucketOptions withReplicas(int replicas) {
    requireCount("replicas", replicas);
    return new BucketOptions(consistency, replicas, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many replicas each read compares, known as R. Default: a majority.
   *
   * @param readQuorum from 1 to the number of replicas; at least a majority in a linearizable
   *     bucket
   * @return changed options
   * @throws IllegalArgumentException if the quorum is not from 1 to 16. The other limits are
   *     checked when the bucket is opened
   */
  public BucketOptions withReadQuorum(int readQuorum) {
    requireCount("readQuorum", readQuorum);
    return new BucketOptions(consistency, replicas, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many replicas must acknowledge each write, known as W. Default: a majority. A write
   * acknowledged by fewer than a majority can be lost when a node loses its data or leaves. While
   * another release's type has parts that this one lacks, a write first reads its key, and so needs
   * the read quorum too.
   *
   * @param writeQuorum from 1 to the number of replicas; at least a majority in a linearizable
   *     bucket
   * @return changed options
   * @throws IllegalArgumentException if the quorum is not from 1 to 16. The other limits are
   *     checked when the bucket is opened
   */
  public BucketOptions withWriteQuorum(int writeQuorum) {
    requireCount("writeQuorum", writeQuorum);
    return new BucketOptions(consistency, replicas, readQuorum, writeQuorum, storage, timeToLive);
  }

  private static void requireCount(String name, int count) {
    if (count < 1 || count > TopologyBuilder.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          name + "=" + count + ", must be from 1 to " + TopologyBuilder.MAX_REPLICAS);
    }
  }

  /**
   * Sets where the replicas are kept.
   *
   * @param storage the storage; disk storage requires nodes with directories
   * @return changed options
   */
  public BucketOptions withStorage(BucketStorage storage) {
    Objects.requireNonNull(storage, "storage");
    return new BucketOptions(consistency, replicas, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets the time to live of values that are put without one. Default: unlimited. Sibling buckets
   * do not support this option.
   *
   * <p>Once a bucket has been opened with a time to live, it rejects a value that states no expiry,
   * from any process, with a {@link KvException}. An {@code update} of a key that expires is still
   * accepted. To keep a value, state {@code ChronoUnit.FOREVER.getDuration()}, here or in the call.
   *
   * @param timeToLive at least a millisecond
   * @return changed options
   * @throws IllegalArgumentException if the time to live is shorter than a millisecond
   */
  public BucketOptions withTimeToLive(Duration timeToLive) {
    return new BucketOptions(
        consistency, replicas, readQuorum, writeQuorum, storage, QuorumBucket.checked(timeToLive));
  }

  Model model() {
    return consistency == Consistency.LAST_WRITE_WINS ? Model.LAST_WRITE_WINS : Model.LINEARIZABLE;
  }

  /** Checks the quorums before a bucket is created. */
  void requireQuorums(int actualReplicas, Model model) {
    if (readQuorum != 0) {
      Quorums.require("readQuorum", readQuorum, actualReplicas, model);
    }
    if (writeQuorum != 0) {
      Quorums.require("writeQuorum", writeQuorum, actualReplicas, model);
    }
  }

  @Override
  public String toString() {
    return "BucketOptions[consistency=%s, replicas=%s, readQuorum=%s, writeQuorum=%s, storage=%s, timeToLive=%s]"
        .formatted(
            Objects.toString(consistency, "default"),
            replicas == 0 ? "default" : replicas,
            readQuorum == 0 ? "majority" : readQuorum,
            writeQuorum == 0 ? "majority" : writeQuorum,
            Objects.toString(storage, "default"),
            Objects.toString(timeToLive, "unlimited"));
  }
}
