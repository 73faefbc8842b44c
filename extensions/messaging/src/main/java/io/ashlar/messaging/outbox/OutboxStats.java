package io.ashlar.messaging.outbox;

/**
 * Statistics of one instance's relay since its start.
 *
 * @param sent messages that the broker acknowledged, including those sent again
 * @param failures failed attempts to claim or send the messages of a topic
 */
public record OutboxStats(long sent, long failures) {}
