package io.ashlar.messaging.task;

import java.time.Instant;

/**
 * A task for a handler.
 *
 * @param <T> the type of the payload
 * @param id equal in every attempt, so it serves as an idempotency key
 * @param payload the content
 * @param attempt from 1; an attempt that ended in a crash counts
 * @param fencingToken higher than that of every earlier attempt in this queue. A store that rejects
 *     lower tokens than it has seen is safe from a suspended worker that wakes up
 * @param scheduledAt when the task first became due; for a recurring task the time in its schedule
 */
public record Task<T>(String id, T payload, int attempt, long fencingToken, Instant scheduledAt) {}
