package io.ashlar.messaging.task;

import java.time.Duration;

/**
 * Statistics of one instance's workers since their start.
 *
 * @param completed tasks that Redis has recorded as done
 * @param failures failed attempts, including timeouts
 * @param fenced attempts whose outcome was rejected because their lease had been lost
 * @param handlerTime the time spent in the handler
 */
public record TaskStats(long completed, long failures, long fenced, Duration handlerTime) {}
