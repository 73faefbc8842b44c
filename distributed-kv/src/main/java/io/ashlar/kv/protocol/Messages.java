package io.ashlar.kv.protocol;

import io.ashlar.resilience.ResilienceException;
import org.jspecify.annotations.Nullable;

/**
 * The messages between nodes, a method each. The sender calls them with the number of the receiver,
 * and the receiver is called with the number of the sender. So a node is a state machine from
 * messages to messages, and need not know how they travel.
 *
 * <p>Messages from one node to another arrive in order. When the connection ends, the last ones may
 * be lost.
 *
 * <p>Nodes are numbered in the order of their names. {@code call} is a number of the node that
 * asks, which the response repeats.
 */
public interface Messages {
  /** Stands for the timestamp of a newer version that the replica may have lost. */
  long UNKNOWN = -1;

  /** Asks a replica to merge a cell into its own. */
  void store(int node, long call, byte[] key, byte[] cell);

  /**
   * Answers that the replica has the cell, or a newer version.
   *
   * @param newer the timestamp of the newer version; 0 if there is none; {@link #UNKNOWN} if the
   *     replica has not copied yet what it has lost
   */
  void stored(int node, long call, long newer);

  /**
   * Asks a replica for its cell.
   *
   * @param digest the digest of the cell that the asking node has; 0 if it has none
   */
  void fetch(int node, long call, byte[] key, long digest);

  /**
   * Answers with a cell.
   *
   * @param same whether the replica's cell has the given digest, or is missing as well
   * @param cell the cell, unless it is the same
   */
  void fetched(int node, long call, boolean same, byte @Nullable [] cell);

  /** Answers that the replica does nothing. */
  void rejected(int node, long call, Rejection reason);

  /** Asks a replica to coordinate a write, because this node is not a replica of the key. */
  void write(int node, long call, WriteRequest request);

  /** Answers with the outcome of a write; null is a success. */
  void written(int node, long call, @Nullable ResilienceException failure);

  /** Sends the sum of the cells of each partition that both nodes hold. */
  void compare(int node, long[] sums);

  /** Answers with the partitions whose sums differ. */
  void differ(int node, int[] partitions);

  /** Asks for cells of a partition after a key, or for the first ones. */
  void scan(int node, int partition, byte[] after);

  /** Answers with cells. */
  void page(int node, int partition, Page page);

  /** Defines a bucket. Sent before any message about it. */
  void define(int node, BucketSpec spec);

  /**
   * Sends a heartbeat.
   *
   * @param millis the time of day
   * @param readable whether the node has all data and answers reads
   */
  void beat(int node, long millis, boolean readable);
}
