package io.ashlar.messaging.task;

import java.time.Instant;

/**
 * A task that has failed for the last time.
 *
 * @param id the id of the task
 * @param payload the serialized payload, read as UTF-8
 * @param attempts the number of failed attempts
 * @param failure the last exception and its causes
 * @param failedAt when the last attempt failed
 */
public record DeadTask(String id, String payload, int attempts, String failure, Instant failedAt) {}
