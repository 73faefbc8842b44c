package io.ashlar.messaging.log;

import io.ashlar.messaging.Position;
import java.util.List;

/**
 * The identity of a topic's logs. Each opening of the topic begins an epoch, like a new leader in
 * Kafka. If an epoch began below an offset that was read earlier, the log has lost its tail.
 *
 * @param startOffsets for each epoch, the offset at which it began in each partition
 */
record TopicHistory(String topicId, List<List<Long>> startOffsets) {
  /** Returns a position in the current epoch. */
  Position at(long offset) {
    return new Position(topicId, startOffsets.size() - 1, offset, offset);
  }

  boolean wasTruncatedBelow(int partition, Position position) {
    return position.epoch() >= startOffsets.size()
        || startOffsets.stream()
            .skip(position.epoch() + 1L)
            .anyMatch(starts -> starts.get(partition) < position.offset());
  }
}
