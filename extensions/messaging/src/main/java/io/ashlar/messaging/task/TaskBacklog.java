package io.ashlar.messaging.task;

import java.time.Duration;

/**
 * The unfinished tasks of a queue, in all instances.
 *
 * @param ready tasks that are due and wait for a worker
 * @param delayed tasks that wait for their time or for a retry
 * @param running tasks that a worker has leased
 * @param dead tasks that wait for an operator
 * @param age how long ago the longest-waiting ready task first became due; zero if there is none
 */
public record TaskBacklog(long ready, long delayed, long running, long dead, Duration age) {}
