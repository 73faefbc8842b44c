package io.ashlar.benchmarks.messaging;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** An outbox table whose messages are relayed to a topic, and perhaps a consumer of that topic. */
interface Pipeline extends AutoCloseable {
  String TOPIC = "orders";

  static Pipeline of(String library, DataSource database, String broker) throws Exception {
    return switch (library) {
      case "ashlar" -> new AshlarPipeline(database, broker);
      case "plain" -> new PlainPipeline(database, broker);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Starts to pass each message to a handler, inside a transaction that is then committed. */
  void consume(Consumer<String> handler);

  /** Writes a message in the caller's transaction. */
  void send(Connection transaction, String key, String payload) throws SQLException;

  /** Commits the caller's transaction, and lets the relay know. */
  void commit(Connection transaction) throws SQLException;

  /** Returns the number of messages that the broker has acknowledged. */
  long relayed();

  @Override
  void close();
}
