package io.ashlar.messaging;

import java.util.List;
import java.util.function.Consumer;

/**
 * A message broker with topics and consumer groups. Thread-safe.
 *
 * <p>A topic consists of partitions, each an append-only log. Messages with equal keys go to one
 * partition, so they keep their order. Every group gets every message of a topic. Within a group,
 * each partition is assigned to one subscription at a time, and the assignment is rebalanced when a
 * subscription joins or leaves.
 *
 * <p>Delivery is at-least-once: messages that a subscription has not committed are delivered again.
 * An outbox and an inbox on top of a bus make the effects exactly-once.
 */
public interface Bus extends Sender, AutoCloseable {
  /**
   * Creates a topic. Does nothing if it exists, whatever its number of partitions.
   *
   * @param topic up to 249 letters, digits, dots, underscores and hyphens
   * @param partitions from 1 to 64; the maximum number of subscriptions of one group that can work
   *     in parallel
   * @throws MessagingException if the topic cannot be created
   */
  void createTopic(String topic, int partitions);

  /**
   * Joins a consumer group. A new group begins with the oldest message that the topic retains.
   *
   * @param topic the topic
   * @param group the group, named like a topic
   * @return the subscription, which the caller closes
   */
  Subscription subscribe(String topic, String group);

  /**
   * Joins a consumer group that stores its own positions. Commits to the broker are then used only
   * to compute {@link #lag}. If a position is no longer in the log, the subscription stops that
   * partition and reports it.
   *
   * @param topic the topic
   * @param group the group, named like a topic
   * @param store supplies the position of each assigned partition
   * @return the subscription, which the caller closes
   */
  Subscription subscribe(String topic, String group, PositionStore store);

  /**
   * Reads the messages that a partition retains at the time of the call, without joining a group.
   *
   * @param topic the topic
   * @param partition the partition, from 0
   * @param reader receives the messages in order, in batches
   * @throws MessagingException if the broker does not respond
   */
  void read(String topic, int partition, Consumer<List<Delivery>> reader);

  /**
   * Returns the number of retained messages that a group has not committed. On Kafka this is an
   * upper bound, because transaction markers and compacted records count, too.
   *
   * @param topic the topic
   * @param group the group
   * @return at least 0
   * @throws MessagingException if the broker does not respond
   */
  long lag(String topic, String group);

  /** Closes this bus. Close the outboxes, inboxes and subscriptions first. Idempotent. */
  @Override
  void close();
}
