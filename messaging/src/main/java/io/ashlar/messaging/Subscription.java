package io.ashlar.messaging;

import java.time.Duration;
import java.util.List;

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

  /** Leaves the group without committing. Idempotent. */
  @Override
  void close();
}
