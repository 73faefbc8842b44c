package io.ashlar.sharding.transaction;

import static io.ashlar.testkit.Eventually.eventually;
import static java.lang.Integer.parseInt;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.MessageHandler;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The transfer as a saga without a coordinator: each bank reacts to the events of the other. Outbox
 * and inbox make each reaction happen once. No single place knows where a transfer stands.
 */
@Tag("long")
class ChoreographyExampleTest {
  @Test
  @SuppressWarnings("try")
  void declinedCreditIsRefunded() throws Exception {
    try (HikariDataSource east = openBank(100);
        HikariDataSource west = openBank(460);
        Bus bus = new MemoryBus()) {
      try (Outbox fromEast = Outbox.builder(east, bus, "east").build();
          Outbox fromWest = Outbox.builder(west, bus, "west").build()) {
        MessageHandler<String> creditOrDecline =
            (connection, message) -> {
              if (!tryAdd(connection, parseInt(message.payload()))) {
                fromWest.send(connection, "declined", "account", message.payload());
              }
            };
        MessageHandler<String> refund =
            (connection, message) -> tryAdd(connection, parseInt(message.payload()));

        try (Inbox credits =
                Inbox.builder(west, bus, "debited", "west").build(String.class, creditOrDecline);
            Inbox refunds =
                Inbox.builder(east, bus, "declined", "east").build(String.class, refund)) {
          for (String cents : List.of("30", "50")) {
            try (Connection connection = east.getConnection()) {
              connection.setAutoCommit(false);
              assertThat(tryAdd(connection, -parseInt(cents))).isTrue();
              fromEast.send(connection, "debited", "account", cents);
              connection.commit();
            }
          }

          eventually(
              () -> assertThat(List.of(balance(east), balance(west))).containsExactly(70, 490));
        }
      }
    }
  }

  /** Creates a database with one account. */
  private static HikariDataSource openBank(int cents) throws SQLException {
    HikariDataSource bank = new HikariDataSource();
    bank.setJdbcUrl(PostgresServer.shared().createDatabase());
    Schema.install(bank);
    try (Connection connection = bank.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE account (cents int)");
      sql.execute("INSERT INTO account VALUES (" + cents + ")");
    }
    return bank;
  }

  /** Changes the balance, unless it would become negative or exceed the limit of 500 cents. */
  private static boolean tryAdd(Connection connection, int cents) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE account SET cents = cents + ? WHERE cents + ? BETWEEN 0 AND 500")) {
      update.setInt(1, cents);
      update.setInt(2, cents);
      return update.executeUpdate() == 1;
    }
  }

  private static int balance(DataSource bank) throws SQLException {
    try (Connection connection = bank.getConnection();
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery("SELECT cents FROM account")) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
