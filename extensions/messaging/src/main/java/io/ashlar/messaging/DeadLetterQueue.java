package io.ashlar.messaging;

import java.util.List;

/**
 * The operations with which an operator repairs an outbox, an inbox or a task queue. They cover the
 * dead letters of all instances, and throw {@link MessagingException} if the database or Redis
 * fails. Thread-safe.
 */
public interface DeadLetterQueue {
  /**
   * {@return the dead letters, oldest first}
   *
   * @param limit the maximum number to return, from 1 to 10,000
   */
  List<DeadLetter> listDeadLetters(int limit);

  /**
   * Gives a dead letter a new set of attempts. Once it succeeds, the waiting messages of its key
   * follow in order.
   *
   * @param id the {@linkplain DeadLetter#id id} of the dead letter
   * @return false if there is no such dead letter
   */
  boolean retry(String id);

  /**
   * Gives all dead letters a new set of attempts, for example after a bug was fixed.
   *
   * @return the number of dead letters that will be retried
   */
  long retryAll();

  /**
   * Deletes a dead letter. The waiting messages of its key follow in order.
   *
   * @param id the {@linkplain DeadLetter#id id} of the dead letter
   * @return false if there is no such dead letter
   */
  boolean discard(String id);

  /** {@return a diagnosis for an operator: the backlog and its causes; never throws} */
  String describe();
}
