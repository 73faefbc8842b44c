package io.ashlar.messaging.event;

import java.sql.Connection;

/**
 * Applies events to a read model.
 *
 * @param <E> the type of the events
 */
@FunctionalInterface
public interface EventHandler<E> {
  /**
   * Applies one event. Consecutive events share a transaction, unless the SQL contains {@code SET}
   * or {@code set_config}.
   *
   * @param connection the projection's transaction. The handler must not commit it, roll it back or
   *     keep it
   * @param event the next event in the global order
   * @throws Exception to roll back; the projection then retries the event, and never skips it
   */
  void handle(Connection connection, RecordedEvent<E> event) throws Exception;
}
