package io.ashlar.messaging;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One database's record of a message of an outbox. The producer's database knows when it was sent,
 * and each consumer's database when it was handled.
 *
 * @param id the id of the message
 * @param writtenAt when it was written, by the producer's clock, or null if that is not known here
 * @param isUnsent whether it still waits in this database's outbox
 * @param sentAt when the broker acknowledged it, or null if that is not known here
 * @param handledAt the consumer groups that have handled it, and when
 * @param parkedBy the consumer groups in which it waits behind a failure, and that failure
 */
public record MessageTrace(
    UUID id,
    @Nullable Instant writtenAt,
    boolean isUnsent,
    @Nullable Instant sentAt,
    Map<String, Instant> handledAt,
    Map<String, String> parkedBy) {}
