package io.ashlar.messaging;

import java.util.Optional;

/**
 * Keeps a consumer group's positions outside the bus, usually in the database that holds the
 * group's results. A subscription calls it from {@link Subscription#poll}.
 */
public interface PositionStore {
  /**
   * Returns where to continue a partition that was just assigned.
   *
   * @param partition the partition, from 0
   * @param initial the position to store and return if the group has none yet
   * @return the position, or empty if the partition is stopped and must not be read
   */
  Optional<Position> load(int partition, Position initial);

  /**
   * Records that the subscription has stopped reading a partition, because the log no longer
   * contains the group's position.
   *
   * @param partition the partition, from 0
   * @param reason an explanation for an operator
   */
  void stop(int partition, String reason);
}
