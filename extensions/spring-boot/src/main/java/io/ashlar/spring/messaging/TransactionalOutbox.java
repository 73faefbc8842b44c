package io.ashlar.spring.messaging;

import io.ashlar.messaging.outbox.Outbox;
import java.sql.Connection;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.IllegalTransactionStateException;

/** Writes messages to the outbox as part of Spring's current transaction. Thread-safe. */
public final class TransactionalOutbox {
  private final Outbox outbox;
  private final DataSource dataSource;
  private final TransactionTracker tracker;

  TransactionalOutbox(Outbox outbox, DataSource dataSource, TransactionTracker tracker) {
    this.tracker = tracker;
    this.outbox = outbox;
    this.dataSource = dataSource;
  }

  /**
   * Writes a message that is sent if and only if the current transaction commits.
   *
   * @param topic the topic
   * @param key messages with equal keys keep their order
   * @param payload the content
   * @return the id of the message
   * @throws IllegalTransactionStateException if there is no transaction on the application's
   *     database, or it has already committed or rolled back
   */
  public UUID send(String topic, String key, Object payload) {
    return send(topic, key, payload, Map.of());
  }

  /**
   * Writes a message with additional headers; see {@link #send(String, String, Object)}.
   *
   * @param topic the topic
   * @param key messages with equal keys keep their order
   * @param payload the content
   * @param headers the headers
   * @return the id of the message
   */
  public UUID send(String topic, String key, Object payload, Map<String, String> headers) {
    if (!tracker.isInOpenTransaction()) {
      throw new IllegalTransactionStateException(
          "a message must commit together with your data: send it in a @Transactional method"
              + " on the primary DataSource, before the commit. In a @TransactionalEventListener,"
              + " choose the phase BEFORE_COMMIT");
    }
    Connection connection = DataSourceUtils.getConnection(dataSource);
    try {
      return outbox.send(connection, topic, key, payload, headers);
    } finally {
      DataSourceUtils.releaseConnection(connection, dataSource);
    }
  }

  TransactionTracker tracker() {
    return tracker;
  }
}
