package io.ashlar.messaging.log;

import io.ashlar.messaging.Position;
import java.util.List;

/**
 * The identity of a topic's logs. Each opening of the topic begins an epoch, like a new leader in
 * Kafka. If an epoch began below an offset that was read earlier, the log has lost its tail.
 *
 * @param epochs oldest first
 */
record TopicHistory(String topicId, List<Epoch> epochs) {
  /**
   * One opening of the topic.
   *
   * @param id random, because a directory that is restored from a copy would reuse a counter
   * @param startOffsets the offset at which the epoch began in each partition
   */
  record Epoch(int id, List<Long> startOffsets) {}

  /** Returns a position in the current epoch. */
  Position at(long offset) {
    return new Position(topicId, epochs.get(epochs.size() - 1).id(), offset, offset);
  }

  boolean wasTruncatedBelow(int partition, Position position) {
    List<Epoch> since = epochs.stream().dropWhile(epoch -> epoch.id() != position.epoch()).toList();
    return since.isEmpty()
        || since.stream()
            .skip(1)
            .anyMatch(epoch -> epoch.startOffsets().get(partition) < position.offset());
  }
}
