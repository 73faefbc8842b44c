package io.ashlar.messaging.log;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.MessagingException;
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
  private long offset;
  private long position;
  private @Nullable LogReader reader;

  Cursor(Catalog.Key key, Partition partition, Bookmark start) {
    this.key = key;
    this.partition = partition;
    offset = start.offset();
    position = start.position();
  }

  /** Adds the next messages to a list, until it has a number of them or they exceed a size. */
  void read(List<Delivery> deliveries, int maxMessages, long maxBytes) {
    long bytes = 0;
    while (deliveries.size() < maxMessages
        && bytes < maxBytes
        && skipDeleted() < partition.highWatermark()) {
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
      if (record.hasRemaining() && recordOffset >= offset) {
        deliveries.add(
            new Delivery(key.partition(), recordOffset, timestamp, EnvelopeFormat.decode(record)));
        offset = recordOffset + 1;
        bytes += record.capacity();
      }
    }
  }

  /** Returns the offset of the next message that still exists. */
  private long skipDeleted() {
    long first = partition.firstOffset();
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
