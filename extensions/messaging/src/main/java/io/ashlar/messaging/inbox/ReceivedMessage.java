package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.format.MessageIds;
import io.ashlar.messaging.format.OutboxHeaders;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A received message with its identity. Confined to one thread. */
final class ReceivedMessage {
  final Envelope envelope;
  final String id;
  final Instant producedAt;

  /** The hash of the source and the id, which is equal for duplicates. */
  final UUID idHash;

  /** The handler's failure in a rolled-back transaction; the next one parks the key. */
  @Nullable Throwable failure;

  ReceivedMessage(Envelope envelope, String id, Instant producedAt) {
    this.envelope = envelope;
    this.id = id;
    this.idHash = MessageIds.hash(envelope.headers().getOrDefault(Envelope.SOURCE, "") + "\0" + id);
    this.producedAt = producedAt;
  }

  /** Returns a value that is equal for messages that must keep their order. */
  UUID keyHash() {
    String key = envelope.key();
    return key == null ? idHash : MessageIds.hash(key);
  }

  /**
   * Returns the id by which an operator retries or discards this message as a dead letter. An id
   * that Ashlar did not assign is unique only together with its source.
   */
  String letterId() {
    String source = envelope.headers().getOrDefault(Envelope.SOURCE, "");
    return source.isEmpty() || source.startsWith("/ashlar/")
        ? id
        : source.replace('\0', '?') + "#" + id;
  }

  static ReceivedMessage of(Delivery delivery, String topic, String idHeader) {
    Envelope envelope = delivery.envelope();
    String id = OutboxHeaders.idIn(topic, envelope.headers(), idHeader);
    if (id.isEmpty()) {
      // The timestamp differs if a truncated or recreated log uses the offset again.
      id =
          topic
              + "-"
              + delivery.partition()
              + "-"
              + delivery.offset()
              + "-"
              + delivery.timestamp().toEpochMilli();
    }
    // PostgreSQL cannot store NUL, which a binary header may contain.
    return new ReceivedMessage(envelope, id.replace("\0", "\\0"), producedAt(delivery));
  }

  /** Prefers the time in the header, unless it is malformed or later than the record itself. */
  private static Instant producedAt(Delivery delivery) {
    String header = delivery.envelope().headers().get(Envelope.PRODUCED_AT);
    // A timestamp in the wrong unit can lie beyond the range that PostgreSQL stores.
    Instant sentAt = Collections.min(List.of(delivery.timestamp(), Instant.now()));
    try {
      Instant claimed = header == null ? sentAt : Instant.parse(header);
      return claimed.isBefore(Instant.EPOCH) || claimed.isAfter(sentAt) ? sentAt : claimed;
    } catch (DateTimeParseException e) {
      return sentAt;
    }
  }
}
