package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Envelope;
import java.time.Instant;

/**
 * A message that has failed for the last time. Its key stays parked until an operator retries or
 * discards it.
 *
 * @param id the id of the message
 * @param envelope the message as it arrived
 * @param attempts the number of failed attempts
 * @param failure the last exception and its causes
 * @param failedAt when the last attempt failed
 * @param waiting the number of later messages of the key
 */
public record DeadLetter(
    String id, Envelope envelope, int attempts, String failure, Instant failedAt, long waiting) {}
