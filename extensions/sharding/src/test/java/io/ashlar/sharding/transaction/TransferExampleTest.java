package io.ashlar.sharding.transaction;

import static java.lang.Integer.parseInt;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Transfers money between two databases with a saga, and with try-confirm-cancel (TCC). Each
 * database has one account, which holds at most 500 cents.
 */
@Timeout(300)
class TransferExampleTest {
  private static HikariDataSource east;
  private static HikariDataSource west;

  @BeforeAll
  static void openBanks() throws SQLException {
    east = openBank();
    west = openBank();
  }

  @BeforeEach
  void resetBalances() throws SQLException {
    setBalances(100, 100);
  }

  @AfterAll
  static void closeBanks() {
    east.close();
    west.close();
  }

  static SagaBuilder saga(DataSource log, DataSource east, DataSource west) {
    // snippet: saga
    SagaBuilder transfer =
        Saga.builder(log, "transfer")
            .step(
                "debit",
                east,
                (connection, call) -> add(connection, -parseInt(call.payload()), 0),
                (connection, call) -> add(connection, parseInt(call.payload()), 0))
            .step(
                "credit",
                west,
                (connection, call) -> add(connection, parseInt(call.payload()), 0),
                (connection, call) -> add(connection, -parseInt(call.payload()), 0));
    // end
    return transfer;
  }

  /** The money is held on both sides before either account can spend it. */
  static SagaBuilder tcc(DataSource log, DataSource east, DataSource west) {
    return Saga.builder(log, "reserved transfer")
        .reservation(
            "debit",
            east,
            (connection, call) ->
                add(connection, -parseInt(call.payload()), parseInt(call.payload())),
            (connection, call) -> add(connection, 0, -parseInt(call.payload())),
            (connection, call) ->
                add(connection, parseInt(call.payload()), -parseInt(call.payload())))
        .reservation(
            "credit",
            west,
            (connection, call) -> {
              add(connection, parseInt(call.payload()), 0); // fails above the account's limit
              add(connection, -parseInt(call.payload()), parseInt(call.payload()));
            },
            (connection, call) ->
                add(connection, parseInt(call.payload()), -parseInt(call.payload())),
            (connection, call) -> add(connection, 0, -parseInt(call.payload())));
  }

  @Test
  void sagaCompensatesTheDebitIfTheCreditFails() throws SQLException {
    try (Saga transfer = saga(east, east, west).build()) {
      assertThat(transfer.start("first", "30").state()).isEqualTo(SagaState.COMPLETED);
      assertThat(transfer.start("first", "30").state()).isEqualTo(SagaState.COMPLETED);
      assertThat(balances()).containsExactly(70, 130);

      setBalances(100, 490);
      assertThat(transfer.start("second", "30").failure()).contains("credit", "check constraint");
      assertThat(balances()).containsExactly(100, 490);
    }
  }

  @Test
  void tccReleasesTheReservedMoneyIfTheCreditFails() throws SQLException {
    try (Saga transfer = tcc(east, east, west).build()) {
      assertThat(transfer.start("first", "30").state()).isEqualTo(SagaState.COMPLETED);
      assertThat(balances()).containsExactly(70, 130);

      setBalances(100, 490);
      assertThat(transfer.start("second", "30").failure()).contains("credit", "check constraint");
      assertThat(balances()).containsExactly(100, 490);
    }
  }

  private static HikariDataSource openBank() throws SQLException {
    HikariDataSource bank = new HikariDataSource();
    bank.setJdbcUrl(PostgresServer.shared().createDatabase());
    execute(bank, "CREATE TABLE account (cents int CHECK (cents BETWEEN 0 AND 500), held int)");
    execute(bank, "INSERT INTO account VALUES (0, 0)");
    Barrier.install(bank);
    return bank;
  }

  /** Changes the money that the account can spend, and the money that is held for transfers. */
  private static void add(Connection connection, int cents, int held) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement("UPDATE account SET cents = cents + ?, held = held + ?")) {
      update.setInt(1, cents);
      update.setInt(2, held);
      update.executeUpdate();
    }
  }

  private static void setBalances(int eastCents, int westCents) throws SQLException {
    execute(east, "UPDATE account SET cents = " + eastCents);
    execute(west, "UPDATE account SET cents = " + westCents);
  }

  private static List<Integer> balances() throws SQLException {
    return List.of(balance(east), balance(west));
  }

  private static int balance(DataSource bank) throws SQLException {
    try (Connection connection = bank.getConnection();
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery("SELECT cents FROM account")) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private static void execute(DataSource bank, String statement) throws SQLException {
    try (Connection connection = bank.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute(statement);
    }
  }
}
