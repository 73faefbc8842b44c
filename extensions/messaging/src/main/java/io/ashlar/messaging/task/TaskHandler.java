package io.ashlar.messaging.task;

import io.ashlar.resilience.Deadline;

/**
 * Runs the tasks of a queue. It must be thread-safe, because several workers call it.
 *
 * @param <T> the type of the payload
 */
@FunctionalInterface
public interface TaskHandler<T> {
  /**
   * Runs a task, with its timeout as the current {@link Deadline}. The thread is interrupted if the
   * timeout passes or the lease is lost.
   *
   * @param task the task, which may have run before
   * @throws Exception to have the task retried
   */
  void handle(Task<T> task) throws Exception;
}
