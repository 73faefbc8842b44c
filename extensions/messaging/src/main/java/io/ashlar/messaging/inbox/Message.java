package io.ashlar.messaging.inbox;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message for a handler.
 *
 * @param <T> the type of the payload
 * @param id the id; for a foreign message its id header, or else its place in the topic
 * @param topic the topic
 * @param key the key, or null if a foreign producer has set none
 * @param payload the content
 * @param headers all headers, including {@code traceparent}
 * @param producedAt when the message was written
 * @param attempt from 1; counts the recorded failures, but not crashes
 * @param idempotencyKey equal in each call for this message and consumer group. Pass it to systems
 *     outside the database, which cannot roll back
 */
public record Message<T>(
    String id,
    String topic,
    @Nullable String key,
    T payload,
    Map<String, String> headers,
    Instant producedAt,
    int attempt,
    String idempotencyKey) {}
