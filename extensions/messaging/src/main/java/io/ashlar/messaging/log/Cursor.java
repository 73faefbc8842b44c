package io.ashlar.messaging.log;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.format.EnvelopeFormat;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.StorageException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one partition for one subscription. Confined to that subscription's thread. */
final class Cursor {
  private static final Logger LOG = LoggerFactory.getLogger(LogBus.class);

  private final Catalog.Key key;
  private final Partition partition;
  private final TopicHistory history;

  /** Null if the group relies on its commits in the catalog. */
  private final @Nullable PositionStore store;

  private State state = State.UNPOSITIONED;
  private long offset;
  private long position;
  private @Nullable LogReader reader;

  private enum State {
    UNPOSITIONED,
    READING,
    STOPPED
  }

  Cursor(
      Catalog.Key key, Partition partition, TopicHistory history, @Nullable PositionStore store) {
    this.key = key;
    this.partition = partition;
    this.history = history;
    this.store = store;
  }

  /** Moves to the group's position, unless that has already happened. */
  void load(Catalog catalog) {
    if (state != State.UNPOSITIONED) {
      return;
    }
    Bookmark committed = catalog.committed(key);
    Position oldest = history.at(partition.firstOffset());
    Position start =
        store == null
            ? history.at(committed.offset())
            : store
                .load(key.partition(), oldest)
                .map(stored -> stored.equals(Position.OLDEST) ? oldest : stored)
                .orElse(null);
    if (start == null) {
      state = State.STOPPED;
    } else if (!start.topicId().equals(history.topicId())) {
      stop("the topic was created again, or the bus has another directory");
    } else if (start.offset() > partition.end().offset()
        || history.wasTruncatedBelow(key.partition(), start)) {
      stop("the log was truncated below offset " + start.offset());
    } else {
      offset = start.offset();
      // The log has no index, so any other offset is found by scanning from the start.
      position = offset == committed.offset() ? committed.position() : 0;
      state = State.READING;
    }
  }

  void reload() {
    close();
    state = State.UNPOSITIONED;
  }

  private void stop(String reason) {
    state = State.STOPPED;
    requireNonNull(store).stop(key.partition(), reason);
  }

  boolean isReading() {
    return state == State.READING;
  }

  Position next() {
    return history.at(offset);
  }

  /** Adds the next messages to a list, until it has a number of them or they exceed a size. */
  void read(List<Delivery> deliveries, int maxMessages, long maxBytes) {
    long bytes = 0;
    while (isReading() && deliveries.size() < maxMessages && bytes < maxBytes) {
      long first = partition.firstOffset();
      if (store != null && offset < first) {
        if (bytes == 0) { // Otherwise the caller first processes the messages that were read.
          stop("retention has deleted the unread offsets " + offset + " to " + (first - 1));
        }
        return;
      }
      if (skipDeleted(first) >= partition.highWatermark()) {
        return;
      }
      ByteBuffer record;
      try {
        record = ByteBuffer.wrap(nextRecord());
      } catch (StorageException e) {
        if (offset > partition.firstOffset()
            || (offset == partition.firstOffset() && position == 0)) {
          throw e;
        }
        if (offset == partition.firstOffset()) {
          restart(); // Retention has deleted only a record without a message.
        }
        continue;
      }
      long recordOffset = record.getLong();
      Instant timestamp = Instant.ofEpochMilli(record.getLong());
      if (recordOffset > offset && offset < partition.firstOffset()) {
        restart(); // Retention has overtaken this cursor since the check above.
      } else if (record.hasRemaining() && recordOffset >= offset) {
        deliveries.add(
            new Delivery(
                key.partition(),
                recordOffset,
                timestamp,
                EnvelopeFormat.decode(record),
                history.at(recordOffset + 1)));
        offset = recordOffset + 1;
        bytes += record.capacity();
      }
    }
  }

  /** Returns the offset of the next message that still exists. */
  private long skipDeleted(long first) {
    if (offset < first) {
      if (position != 0) {
        LOG.atWarn()
            .addKeyValue("lost", first - offset)
            .addKeyValue("topic", key.topic())
            .addKeyValue("partition", key.partition())
            .addKeyValue("group", key.group())
            .log(
                "retention has deleted {} messages of {}, partition {}, that group {} had not read",
                first - offset,
                key.topic(),
                key.partition(),
                key.group());
      }
      offset = first;
      restart();
    }
    return offset;
  }

  private void restart() {
    close();
    position = 0;
  }

  private byte[] nextRecord() {
    LogReader open = reader != null ? reader : partition.read(position);
    reader = open;
    if (!open.next()) {
      throw new MessagingException(
          key + " ends before offset " + offset + ": its files were replaced", null);
    }
    position = open.position();
    return open.record();
  }

  Catalog.Key key() {
    return key;
  }

  Bookmark bookmark() {
    return new Bookmark(offset, position);
  }

  void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
