package io.ashlar.benchmarks.suites.messaging;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;

/** The outbox's cost for a writer whose own work is a single insert. No relay runs. */
public abstract class Transactions implements Workload {
  private static final int THREADS = 8;

  abstract void announce(Connection connection, Outbox outbox, String key) throws SQLException;

  /** Sends the message through the outbox. */
  public static final class WithOutbox extends Transactions {
    @Override
    void announce(Connection connection, Outbox outbox, String key) {
      outbox.send(connection, "orders", key, PAYLOAD);
    }
  }

  /** Inserts the message into a table with the columns of Debezium's outbox. */
  public static final class HandWritten extends Transactions {
    @Override
    void announce(Connection connection, Outbox outbox, String key) throws SQLException {
      try (PreparedStatement insert =
          connection.prepareStatement(
              "INSERT INTO messages VALUES (?, 'orders', ?, 'String', ?)")) {
        insert.setObject(1, UUID.randomUUID());
        insert.setString(2, key);
        insert.setString(3, PAYLOAD);
        insert.execute();
      }
    }
  }

  @Override
  public Map<String, Double> run() throws Exception {
    try (HikariDataSource pool =
        Tables.create(
            "CREATE TABLE orders (id uuid PRIMARY KEY, content text)",
            "CREATE TABLE messages (id uuid PRIMARY KEY, topic text, key text, type text, payload text)")) {
      Schema.install(pool);
      try (Outbox outbox = Outbox.builder(pool, (topic, envelopes) -> {}).withoutRelay().build()) {
        Progress committed = new Progress();
        Crew writers =
            new Crew(
                THREADS,
                () -> {
                  placeOrder(pool, outbox);
                  committed.add(1);
                  return true;
                });
        Map<String, Double> rate = committed.rateIn(Duration.ofSeconds(10), Duration.ofSeconds(3));
        writers.stop();
        if (Tables.count(pool, "ashlar_outbox") + Tables.count(pool, "messages")
            != Tables.count(pool, "orders")) {
          throw new IllegalStateException("orders and messages differ");
        }
        return rate;
      }
    }
  }

  private void placeOrder(DataSource pool, Outbox outbox) throws SQLException {
    try (Connection connection = pool.getConnection();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
      connection.setAutoCommit(false);
      UUID id = UUID.randomUUID();
      insert.setObject(1, id);
      insert.setString(2, PAYLOAD);
      insert.execute();
      announce(connection, outbox, id.toString());
      connection.commit();
    }
  }
}
