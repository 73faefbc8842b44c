package io.ashlar.messaging.inbox;

import java.time.Duration;

/**
 * Statistics of one instance's inbox since its start.
 *
 * @param handled messages whose handler has committed
 * @param duplicates messages that were dropped because the group already had them
 * @param failures failed attempts of the handler
 * @param timeouts attempts that exceeded the timeout, whether or not their handlers have returned
 * @param handlerTime the time spent in the handler
 * @param lag the age of the oldest message that this instance has received but not yet processed;
 *     zero if there is none
 */
public record InboxStats(
    long handled,
    long duplicates,
    long failures,
    long timeouts,
    Duration handlerTime,
    Duration lag) {}
