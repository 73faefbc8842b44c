package io.ashlar.messaging;

import java.time.Instant;

/**
 * A message or task that has failed and is no longer retried automatically. Later messages of its
 * key wait until an operator retries or discards it.
 *
 * @param id the id of the message, prefixed by its source if that is a foreign producer
 * @param envelope the key, the headers and the serialized payload
 * @param attempts the number of failed attempts
 * @param failure the last exception and its causes
 * @param failedAt when the last attempt failed
 * @param waiting the number of later messages of the key
 */
public record DeadLetter(
    String id, Envelope envelope, int attempts, String failure, Instant failedAt, long waiting) {}
