package io.ashlar.messaging.task;

/**
 * The result of submitting a task.
 *
 * @param id the id of the task
 * @param isNew false if the queue already knew the id, and so ignored the submission
 */
public record Submission(String id, boolean isNew) {}
