package io.ashlar.messaging;

import java.time.Instant;

/**
 * An envelope and its place in a topic.
 *
 * @param partition the partition, from 0
 * @param offset the index in the partition, from 0
 * @param timestamp when the envelope was given to the bus
 * @param envelope the message
 * @param next the position of a consumer that has processed this message
 */
public record Delivery(
    int partition, long offset, Instant timestamp, Envelope envelope, Position next) {}
