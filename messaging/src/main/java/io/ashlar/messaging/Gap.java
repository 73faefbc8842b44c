package io.ashlar.messaging;

import java.util.UUID;

/**
 * Numbers that a consumer group has not received although a later one has arrived. The later
 * messages of the bucket are stored and wait until the gap is filled or skipped.
 *
 * @param topic the topic
 * @param bucket the bucket of keys, from 0 to 63
 * @param epoch identifies the sequence of numbers: one outbox, topic, bucket and incarnation of the
 *     database
 * @param first the first missing number
 * @param last the last missing number
 */
public record Gap(String topic, int bucket, UUID epoch, long first, long last) {}
