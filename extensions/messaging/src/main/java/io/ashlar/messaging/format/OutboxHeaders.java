package io.ashlar.messaging.format;

import io.ashlar.messaging.Envelope;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/** The headers with which an outbox identifies a message: CloudEvents 1.0 in binary mode. */
public final class OutboxHeaders {
  public static final String SPEC_VERSION = "ce_specversion";

  /**
   * Names the topic for which an id was issued, as {@code topic/id}. Stream processors copy all
   * headers to the records that they derive, so the id is not unique in any other topic.
   */
  public static final String ISSUED_FOR = "ashlar-issued-for";

  private OutboxHeaders() {}

  public static Map<String, String> of(String outbox, String topic, UUID id, Instant time) {
    return Map.of(
        SPEC_VERSION,
        "1.0",
        Envelope.ID,
        id.toString(),
        Envelope.SOURCE,
        "/ashlar/" + outbox,
        Envelope.PRODUCED_AT,
        time.toString(),
        ISSUED_FOR,
        topic + "/" + id);
  }

  /** Returns the id that identifies a record in a topic, or an empty string if it has none. */
  public static String idIn(String topic, Map<String, String> headers, String foreignIdHeader) {
    String issuedFor = headers.getOrDefault(ISSUED_FOR, "");
    String id = headers.getOrDefault(Envelope.ID, "");
    if (issuedFor.equals(topic + "/" + id)) {
      return id;
    }
    String foreignId = headers.getOrDefault(foreignIdHeader, "");
    // An id that was issued for another topic has been copied, and may not be unique here.
    return issuedFor.endsWith("/" + foreignId) ? "" : foreignId;
  }
}
