package io.ashlar.messaging;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One member of a consumer group. Used by one thread at a time. */
public interface Subscription extends AutoCloseable {
  /**
   * Returns the next messages of the assigned partitions, in order for each partition.
   *
   * @param maxWait the longest wait for a first message
   * @return the messages; empty if none arrived in time
   * @throws MessagingException if the bus has failed; close the subscription and subscribe again
   */
  List<Delivery> poll(Duration maxWait);

  /**
   * Records that the group is done with all messages that {@link #poll} has returned. A commit can
   * be lost in a crash or a rebalance, and these messages are then delivered again.
   */
  void commit();

  /**
   * Returns the positions after everything that {@link #poll} has returned.
   *
   * @return a snapshot by partition, without the partitions that are stopped
   */
  Map<Integer, Position> positions();

  /**
   * Makes the next poll load a partition's position again, as it does after an assignment.
   *
   * @param partition ignored unless it is assigned to this subscription
   */
  void reload(int partition);

  /** Leaves the group without committing. Idempotent. */
  @Override
  void close();
}
