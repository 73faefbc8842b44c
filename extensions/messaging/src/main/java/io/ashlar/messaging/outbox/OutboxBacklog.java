package io.ashlar.messaging.outbox;

import java.time.Duration;

/**
 * The committed messages that the broker has not acknowledged.
 *
 * @param messages their number
 * @param age the time for which the oldest has waited; zero if there is none
 * @param dead how many of them the broker has rejected, so that they wait for an operator
 */
public record OutboxBacklog(long messages, Duration age, long dead) {}
