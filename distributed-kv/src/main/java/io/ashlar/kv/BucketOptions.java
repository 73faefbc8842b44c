package io.ashlar.kv;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a bucket. Immutable: each method returns changed options.
 *
 * <pre>{@code
 * BucketOptions.ofDefaults().copies(5).readQuorum(3).writeQuorum(3).storage(Storage.SYNC)
 * }</pre>
 *
 * <p>All nodes must use the same options for a bucket, except for the read quorum and the time to
 * live. A node refuses calls of another node that defines the bucket differently.
 */
public final class BucketOptions {
  private static final BucketOptions DEFAULTS = new BucketOptions(0, 0, 0, null, null);
  private static final int MOST_COPIES = 16;
  private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

  /** Zero for the default, in the next two fields as well. */
  private final int copies;

  private final int readQuorum;
  private final int writeQuorum;
  private final @Nullable Storage storage;
  private final @Nullable Duration timeToLive;

  private BucketOptions(
      int copies,
      int readQuorum,
      int writeQuorum,
      @Nullable Storage storage,
      @Nullable Duration timeToLive) {
    this.copies = copies;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
    this.storage = storage;
    this.timeToLive = timeToLive;
  }

  /**
   * Returns the default options: three copies, of which two take part in each read and each write;
   * on disk if the node has a directory, otherwise in memory; values do not expire.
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
  public BucketOptions copies(int count) {
    requireCount("copies", count);
    return new BucketOptions(count, readQuorum, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many copies each read compares, known as R. Default: a majority of the copies.
   *
   * @param count from 1 to the number of copies
   * @return changed options
   */
  public BucketOptions readQuorum(int count) {
    requireCount("readQuorum", count);
    return new BucketOptions(copies, count, writeQuorum, storage, timeToLive);
  }

  /**
   * Sets how many copies must confirm each write, known as W. Default: a majority of the copies.
   *
   * @param count from 1 to the number of copies
   * @return changed options
   */
  public BucketOptions writeQuorum(int count) {
    requireCount("writeQuorum", count);
    return new BucketOptions(copies, readQuorum, count, storage, timeToLive);
  }

  private static void requireCount(String name, int count) {
    if (count < 1 || count > MOST_COPIES) {
      throw new IllegalArgumentException(name + "=" + count + ", must be from 1 to " + MOST_COPIES);
    }
  }

  /**
   * Sets where the copies are kept.
   *
   * @param where on disk only if the nodes have a directory
   * @return changed options
   */
  public BucketOptions storage(Storage where) {
    Objects.requireNonNull(where, "where");
    return new BucketOptions(copies, readQuorum, writeQuorum, where, timeToLive);
  }

  /**
   * Sets the time to live of values that are written from now on. Default: unlimited. Only for
   * buckets in which the last write wins. Expired values are not returned, but keep their space.
   *
   * @param duration at least a millisecond
   * @return changed options
   */
  public BucketOptions timeToLive(Duration duration) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("timeToLive=" + duration + ", must be >= PT0.001S");
    }
    return new BucketOptions(copies, readQuorum, writeQuorum, storage, duration);
  }

  /** Returns what all nodes must agree on. */
  BucketSpec spec(String name, boolean siblings, int nodes, boolean hasDirectory) {
    int actualCopies = copies == 0 ? Math.min(3, nodes) : copies;
    if (actualCopies > nodes) {
      throw new IllegalArgumentException(
          "copies=" + copies + " of bucket " + name + ", but there are " + nodes + " nodes");
    }
    Storage actual =
        storage != null ? storage : hasDirectory ? Storage.OS_BUFFERED : Storage.MEMORY;
    if (actual != Storage.MEMORY && !hasDirectory) {
      throw new IllegalArgumentException(
          "storage=" + actual + " of bucket " + name + " needs a node with a directory");
    }
    if (siblings && timeToLive != null) {
      throw new IllegalArgumentException(
          "timeToLive=" + timeToLive + " of bucket " + name + ", but siblings do not expire");
    }
    int unused = readQuorumOf(actualCopies); // throws before the bucket exists
    return new BucketSpec(
        name, siblings, actual, actualCopies, quorum("writeQuorum", writeQuorum, actualCopies));
  }

  int readQuorumOf(int actualCopies) {
    return quorum("readQuorum", readQuorum, actualCopies);
  }

  private static int quorum(String name, int quorum, int copies) {
    if (quorum > copies) {
      throw new IllegalArgumentException(
          name + "=" + quorum + ", but there are " + copies + " copies");
    }
    return quorum == 0 ? copies / 2 + 1 : quorum;
  }

  long timeToLiveMillis() {
    return timeToLive == null || timeToLive.compareTo(LONGEST) > 0
        ? Long.MAX_VALUE
        : timeToLive.toMillis();
  }

  @Override
  public String toString() {
    return "BucketOptions[copies="
        + (copies == 0 ? "default" : copies)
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
