package io.ashlar.kafka.streams;

import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.internals.PositionSerde;
import org.jspecify.annotations.Nullable;

/**
 * Records in a store the changelog offsets up to which it has applied all records (KIP-1035). Used
 * by one thread at a time.
 *
 * <p><b>An offset is never durable before its data.</b> It is an ordinary write, and after a crash
 * the LSM store has a prefix of its writes. A commit therefore needs no flush.
 *
 * <p><b>Data can be durable before its offset,</b> and may belong to a transaction that is aborted
 * later. The marker key {@code IN_USE} is therefore made durable before the first write. Closing
 * removes the marker only if all writes were committed, because Kafka also closes the stores of a
 * failed task, and the process may die before it has deleted them.
 */
final class CommitState {
  private final LsmStore files;
  private final Map<TopicPartition, Long> offsets = new HashMap<>();
  private boolean isMarked;
  private boolean hasUncommittedWrites;

  CommitState(LsmStore files) {
    this.files = files;
    isMarked = files.get(ReservedKey.IN_USE.bytes()) != null;
    hasUncommittedWrites = isMarked;
    Position stored = read(ReservedKey.OFFSETS);
    for (String topic : stored.getTopics()) {
      stored
          .getPartitionPositions(topic)
          .forEach(
              (partition, offset) -> offsets.put(new TopicPartition(topic, partition), offset));
    }
  }

  /** Returns whether the store may have writes that its offsets do not cover. */
  boolean hasUncommittedWrites() {
    return hasUncommittedWrites;
  }

  @Nullable Long offset(TopicPartition changelog) {
    return offsets.get(changelog);
  }

  /** Returns the position in the input topics as of the last commit. */
  Position position() {
    return read(ReservedKey.POSITION);
  }

  private Position read(ReservedKey key) {
    byte[] value = files.get(key.bytes());
    return value == null
        ? Position.emptyPosition()
        : PositionSerde.deserialize(ByteBuffer.wrap(value));
  }

  void beforeWrite() {
    hasUncommittedWrites = true;
    if (!isMarked) {
      files.write(
          new WriteBatch().put(ReservedKey.IN_USE.bytes(), new byte[0]), WriteOptions.sync());
      isMarked = true;
    }
  }

  /** As in Kafka's stores, a null offset removes that offset, and an empty map removes all. */
  void commit(Map<TopicPartition, Long> changed, Position position) {
    if (changed.isEmpty()) {
      offsets.clear();
    }
    offsets.putAll(changed);
    offsets.values().removeIf(Objects::isNull);
    Position stored = Position.emptyPosition();
    offsets.forEach((changelog, offset) ->
        stored.withComponent(changelog.topic(), changelog.partition(), offset));
    files.write(
        new WriteBatch()
            .put(ReservedKey.OFFSETS.bytes(), PositionSerde.serialize(stored).array())
            .put(ReservedKey.POSITION.bytes(), PositionSerde.serialize(position).array()));
    if (offsets.isEmpty() && hasUncommittedWrites) {
      files.flush(); // No changelog would restore these writes after a crash.
    }
    hasUncommittedWrites = false;
  }

  void beforeClose() {
    if (isMarked && !hasUncommittedWrites) {
      files.delete(ReservedKey.IN_USE.bytes());
    }
  }
}
