package io.ashlar.messaging.inbox;

import java.sql.Connection;

/**
 * Handles the messages of an inbox. It must be thread-safe, but is never called concurrently for
 * the same key.
 *
 * @param <T> the type of the payload
 */
@FunctionalInterface
public interface MessageHandler<T> {
  /**
   * Handles a message.
   *
   * @param connection the inbox's transaction. Writes through it commit exactly once. The handler
   *     must not end or keep it: {@code commit}, {@code rollback}, {@code close} and {@code
   *     setAutoCommit} throw, and SQL is not inspected. Change settings only with {@code SET LOCAL}
   * @param message the message
   * @throws Exception to roll back the writes; the message is then retried
   */
  void handle(Connection connection, Message<T> message) throws Exception;
}
