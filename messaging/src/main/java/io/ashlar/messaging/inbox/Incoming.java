package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.format.MessageIds;
import io.ashlar.messaging.format.Sequence;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A received message with its identity. Confined to one thread. */
final class Incoming {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  final Envelope envelope;
  final String id;
  final Instant producedAt;

  /** The id of a numbered message, or the hash of a foreign one's. */
  final UUID idHash;

  /** Null for a foreign message. */
  final @Nullable Sequence sequence;

  /** The handler's failure in a rolled-back transaction; the next one parks the key. */
  @Nullable Throwable failure;

  private Incoming(
      Envelope envelope, String id, UUID idHash, Instant producedAt, @Nullable Sequence sequence) {
    this.envelope = envelope;
    this.id = id;
    this.idHash = idHash;
    this.producedAt = producedAt;
    this.sequence = sequence;
  }

  /** Returns a value that is equal for messages that must keep their order. */
  UUID keyHash() {
    String key = envelope.key();
    return key == null ? idHash : MessageIds.hash(key);
  }

  static Incoming of(Delivery delivery, String topic, String idHeader) {
    Envelope envelope = delivery.envelope();
    String id = envelope.headers().getOrDefault(idHeader, "");
    if (id.isEmpty()) {
      // The timestamp differs if the topic was deleted and created again.
      id =
          topic
              + "-"
              + delivery.partition()
              + "-"
              + delivery.offset()
              + "-"
              + delivery.timestamp().toEpochMilli();
    }
    return of(envelope, topic, id, delivery.timestamp());
  }

  /** Returns a numbered message if it has a valid sequence header, and otherwise a foreign one. */
  static Incoming of(Envelope envelope, String topic, String foreignId, Instant timestamp) {
    String header = envelope.headers().get(Sequence.HEADER);
    if (header != null) {
      try {
        Sequence sequence = Sequence.parse(header);
        if (sequence.topic().equals(topic)) {
          UUID id = UUID.fromString(envelope.headers().getOrDefault(Envelope.ID, ""));
          return new Incoming(envelope, id.toString(), id, MessageIds.time(id), sequence);
        }
      } catch (IllegalArgumentException e) {
        LOG.atWarn()
            .addKeyValue("message_id", foreignId)
            .addKeyValue("topic", topic)
            .addKeyValue("cause", e.toString())
            .log("message {} of {} is de-duplicated by its id: {}", foreignId, topic, e.toString());
      }
    }
    // PostgreSQL cannot store NUL, which a binary header may contain.
    String id = foreignId.replace("\0", "\\0");
    return new Incoming(envelope, id, MessageIds.hash(id), timestamp, null);
  }
}
