package io.ashlar.sharding.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A lesson in two-phase commit, on real databases: 30 cents go from one account to another. {@code
 * ThreePhaseCommitTest} continues it. Ashlar has no such coordinator, because prepared transactions
 * keep their locks for as long as the coordinator is down. Use a {@link Saga} instead.
 */
@Timeout(300)
class TwoPhaseCommitExampleTest {
  @AutoClose private static PostgresServer server;
  @AutoClose private static HikariDataSource east;
  @AutoClose private static HikariDataSource west;
  private static Coordinator coordinator;

  /** The whole protocol. The log has the table {@code decision (id PRIMARY KEY, verb)}. */
  record Coordinator(DataSource log, DataSource east, DataSource west) {
    void transfer(String id) throws SQLException {
      try {
        prepare(east, id + ":east", -30);
        prepare(west, id + ":west", 30);
        decide(id, "COMMIT");
      } finally {
        finish();
      }
    }

    /** Phase one: the participant durably promises that it can commit, and keeps its locks. */
    void prepare(DataSource participant, String branch, int cents) throws SQLException {
      try (Connection connection = participant.getConnection();
          Statement sql = connection.createStatement()) {
        connection.setAutoCommit(false);
        sql.execute("UPDATE account SET cents = cents + " + cents);
        sql.execute("PREPARE TRANSACTION '" + branch + "'");
      }
    }

    /** The commit point. The first decision wins, so a slow coordinator cannot contradict it. */
    String decide(String id, String verb) throws SQLException {
      run(
          log,
          "INSERT INTO decision VALUES ('%s', '%s') ON CONFLICT DO NOTHING".formatted(id, verb));
      return run(log, "SELECT verb FROM decision WHERE id = '" + id + "'").get(0);
    }

    /** Phase two, and also the recovery. A transfer without a decision is rolled back. */
    void finish() throws SQLException {
      String prepared = "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()";
      for (DataSource participant : List.of(east, west)) {
        for (String branch : run(participant, prepared)) {
          String verb = decide(branch.substring(0, branch.indexOf(':')), "ROLLBACK");
          run(participant, verb + " PREPARED '" + branch + "'");
        }
      }
    }
  }

  @BeforeAll
  static void openBanks() throws SQLException {
    server = PostgresServer.start("max_prepared_transactions=10");
    east = openBank();
    west = openBank();
    run(east, "CREATE TABLE decision (id text PRIMARY KEY, verb text)");
    coordinator = new Coordinator(east, east, west);
  }

  @BeforeEach
  void resetBalances() throws SQLException {
    run(east, "UPDATE account SET cents = 100");
    run(west, "UPDATE account SET cents = 100");
  }

  @Test
  void bothCommitIfBothCanPrepare() throws SQLException {
    coordinator.transfer("accepted");

    assertThat(balances()).isEqualTo("70 130");
  }

  @Test
  void neitherCommitsIfOneCannotPrepare() throws SQLException {
    run(west, "UPDATE account SET cents = 490");

    assertThatThrownBy(() -> coordinator.transfer("declined"))
        .hasMessageContaining("check constraint");

    assertThat(balances()).isEqualTo("100 490");
  }

  @Test
  void participantsAreBlockedUntilADeadCoordinatorIsReplaced() throws SQLException {
    coordinator.prepare(east, "orphan:east", -30);
    coordinator.prepare(west, "orphan:west", 30);
    coordinator.decide("orphan", "COMMIT"); // The coordinator dies here.

    assertThatThrownBy(() -> run(west, "SELECT cents FROM account FOR UPDATE NOWAIT"))
        .hasMessageContaining("could not obtain lock");

    coordinator.finish();
    assertThat(balances()).isEqualTo("70 130");
  }

  private static HikariDataSource openBank() throws SQLException {
    HikariDataSource bank = new HikariDataSource();
    bank.setJdbcUrl(server.createDatabase());
    run(bank, "CREATE TABLE account (cents int CHECK (cents BETWEEN 0 AND 500))");
    run(bank, "INSERT INTO account VALUES (0)");
    return bank;
  }

  private static String balances() throws SQLException {
    String query = "SELECT cents FROM account";
    return run(east, query).get(0) + " " + run(west, query).get(0);
  }

  /** Runs a statement, and returns its first column if it has one. */
  private static List<String> run(DataSource database, String statement) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement sql = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      if (sql.execute(statement)) {
        for (ResultSet rows = sql.getResultSet(); rows.next(); ) {
          values.add(rows.getString(1));
        }
      }
      return values;
    }
  }
}
