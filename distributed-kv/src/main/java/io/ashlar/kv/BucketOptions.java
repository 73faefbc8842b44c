package io.ashlar.kv;

import io.ashlar.kv.protocol.BucketSpec;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a bucket. Immutable: each method returns changed options.
 *
 * <pre>{@code
 * BucketOptions.ofDefaults().withReplicas(5).withReadQuorum(3).withWriteQuorum(3).withStorage(BucketStorage.SYNC)
 * }</pre>
 *
 * <p>All nodes must use the same options for a bucket, except for the read quorum and the time to
 * live. A node rejects calls of another node that defines the bucket differently.
 */
public final class BucketOptions {
  private static final BucketOptions DEFAULTS = new BucketOptions(0, 0, 0, null, null);
  private static final int MAX_REPLICAS = 16;
  private static final Duration MAX_DURATION = Duration.ofMillis(Long.MAX_VALUE);

  /** Zero for the default, in the next two fields as well. */
  private final int replicas;

  private final int readQuorum;
  private final int writeQuorum;
  private final @Nullable BucketStorage storage;
  private final @Nullable Duration timeToLive;

  private BucketOptions(
      int replicas,
      int readQuorum,
      int writeQuorum,
      @Nullable BucketStorage storage,
      @Nullable Duration timeToLive) {
    this.replicas = replicas;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
    this.storage = storage;
    this.timeToLive = timeToLive;
  }

  /**
   * Returns the default options: three replicas, of which two take part in each read and each
   * write; on disk if the node has a directory, otherwise in memory; values do not expire.
   *
   * @return the options
   */
  public static BucketOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Sets how many nodes hold each key, known as N. Default: 3, or all nodes if there are fewer.
   *
   * @param count from 1 to 16
   * @return changed options
   */
  public BucketOptions withReplicas(int count) {
    requireCount("replicas", count);
    return new BucketOptions(count, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many replicas each read compares, known as R. Default: a majority of the replicas.
   *
   * @param count from 1 to the number of replicas
   * @return changed options
   */
  public BucketOptions withReadQuorum(int count) {
    requireCount("readQuorum", count);
    return new BucketOptions(replicas, count, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many replicas must acknowledge each write, known as W. Default: a majority of the
   * replicas.
   *
   * @param count from 1 to the number of replicas
   * @return changed options
   */
  public BucketOptions withWriteQuorum(int count) {
    requireCount("writeQuorum", count);
    return new BucketOptions(replicas, readQuorum, count, storage, timeToLive);
  }

  private static void requireCount(String name, int count) {
    if (count < 1 || count > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          name + "=" + count + ", must be from 1 to " + MAX_REPLICAS);
    }
  }

  /**
   * Sets where the replicas are kept.
   *
   * @param where on disk only if the nodes have a directory
   * @return changed options
   */
  public BucketOptions withStorage(BucketStorage where) {
    Objects.requireNonNull(where, "where");
    return new BucketOptions(replicas, readQuorum, writeQuorum, where, timeToLive);
  }

  /**
   * Sets the time to live of values that are written from now on. Default: unlimited. Only for
   * buckets in which the last write wins. Expired values are not returned, but keep their space.
   *
   * @param duration at least a millisecond
   * @return changed options
   */
  public BucketOptions withTimeToLive(Duration duration) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("timeToLive=" + duration + ", must be >= PT0.001S");
    }
    return new BucketOptions(replicas, readQuorum, writeQuorum, storage, duration);
  }

  /** Returns what all nodes must agree on. */
  BucketSpec spec(String name, boolean siblings, int nodes, boolean hasDirectory) {
    int actualReplicas = replicas == 0 ? Math.min(3, nodes) : replicas;
    if (actualReplicas > nodes) {
      throw new IllegalArgumentException(
          "replicas=" + replicas + " of bucket " + name + ", but there are " + nodes + " nodes");
    }
    BucketStorage actual =
        storage != null ? storage : hasDirectory ? BucketStorage.OS_BUFFERED : BucketStorage.MEMORY;
    if (actual != BucketStorage.MEMORY && !hasDirectory) {
      throw new IllegalArgumentException(
          "storage=" + actual + " of bucket " + name + " needs a node with a directory");
    }
    if (siblings && timeToLive != null) {
      throw new IllegalArgumentException(
          "timeToLive=" + timeToLive + " of bucket " + name + ", but siblings do not expire");
    }
    int unused = readQuorumOf(actualReplicas); // throws before the bucket exists
    return new BucketSpec(
        name, siblings, actual, actualReplicas, quorum("writeQuorum", writeQuorum, actualReplicas));
  }

  int readQuorumOf(int actualReplicas) {
    return quorum("readQuorum", readQuorum, actualReplicas);
  }

  private static int quorum(String name, int quorum, int replicas) {
    if (quorum > replicas) {
      throw new IllegalArgumentException(
          name + "=" + quorum + ", but there are " + replicas + " replicas");
    }
    return quorum == 0 ? replicas / 2 + 1 : quorum;
  }

  long timeToLiveMillis() {
    return timeToLive == null || timeToLive.compareTo(MAX_DURATION) > 0
        ? Long.MAX_VALUE
        : timeToLive.toMillis();
  }

  @Override
  public String toString() {
    return "BucketOptions[replicas="
        + (replicas == 0 ? "default" : replicas)
        + ", readQuorum="
        + (readQuorum == 0 ? "majority" : readQuorum)
        + ", writeQuorum="
        + (writeQuorum == 0 ? "majority" : writeQuorum)
        + ", storage="
        + (storage == null ? "default" : storage)
        + ", timeToLive="
        + (timeToLive == null ? "unlimited" : timeToLive)
        + "]";
  }
}
