package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The isolation table: ten anomalies (Adya, 1999; the schedules follow Kleppmann's Hermitage) on
 * the store and on PostgreSQL, which also has {@code READ_COMMITTED}. Each begins with the rows
 * 1=10 and 2=20.
 */
@Timeout(300)
class IsolationExampleTest {
  /**
   * A schedule, and how to recognize its anomaly. A step is a transaction's number and {@code r1}
   * (read key 1), {@code w1=11}, {@code s} (select the values that are multiples of 3), {@code c}
   * (commit) or {@code a} (abort). The outcome lists each transaction's reads and commit.
   */
  private record Anomaly(String name, String schedule, String outcomePattern) {}

  private static final List<Anomaly> ANOMALIES =
      List.of(
          new Anomaly(
              "G0, dirty write",
              "1w1=11 2w1=12 1w2=21 1c 2w2=22 2c 3r1 3r2 3c",
              ".*3: (11 22|12 21) .*"),
          new Anomaly("G1a, aborted read", "1w1=101 2r1 1a 2r1 2c", ".*101.*"),
          new Anomaly("G1b, intermediate read", "1w1=101 2r1 1w1=11 1c 2r1 2c", ".*101.*"),
          new Anomaly(
              "G1c, circular information flow", "1w1=11 2w2=22 1r2 2r1 1c 2c", "1: 22.*2: 11.*"),
          new Anomaly(
              "OTV, observed transaction vanishes",
              "1w1=11 1w2=19 2w1=12 1c 3r1 2w2=18 3r2 2c 3r2 3r1 3c",
              ".*3: (11.* 20 |.*18 11 ).*"),
          new Anomaly("PMP, phantom", "1s 2w3=30 2c 1s 1c", "1: none 30.*"),
          new Anomaly(
              "P4, lost update", "1r1 2r1 1w1=11 2w1=11 1c 2c", "1: 10 commit 2: 10 commit.*"),
          new Anomaly("G-single, read skew", "1r1 2w1=12 2w2=18 2c 1r2 1c", "1: 10 18.*"),
          new Anomaly(
              "G2-item, write skew", "1r1 1r2 2r1 2r2 1w1=11 2w2=21 1c 2c", ".*commit.*commit.*"),
          new Anomaly(
              "G2, write skew on a predicate", "1s 2s 1w3=30 2w4=42 1c 2c", ".*commit.*commit.*"));

  private static final List<String> LEVELS =
      List.of("READ_COMMITTED", "REPEATABLE_READ", "SERIALIZABLE");

  static final String TABLE =
      """
      | anomaly | READ_COMMITTED | REPEATABLE_READ | SERIALIZABLE |
      |---|---|---|---|
      | G0, dirty write | prevented | prevented | prevented |
      | G1a, aborted read | prevented | prevented | prevented |
      | G1b, intermediate read | prevented | prevented | prevented |
      | G1c, circular information flow | prevented | prevented | prevented |
      | OTV, observed transaction vanishes | prevented | prevented | prevented |
      | PMP, phantom | **occurs** | prevented | prevented |
      | P4, lost update | **occurs** | prevented | prevented |
      | G-single, read skew | **occurs** | prevented | prevented |
      | G2-item, write skew | **occurs** | **occurs** | prevented |
      | G2, write skew on a predicate | **occurs** | **occurs** | prevented |
      """;

  /** Runs a schedule, and returns the results of the transactions 1 to 3. */
  private interface Database {
    List<String> run(String isolation, String[] steps) throws Exception;
  }

  @Test
  void storePreventsTheDocumentedAnomalies() throws Exception {
    assertThat(table("BTreeStore", LEVELS.subList(1, 3), IsolationExampleTest::onStore))
        .isEqualTo(withoutSecondColumn(TABLE));
  }

  @Test
  @Tag("long")
  void postgresqlPreventsTheSameAnomalies() throws Exception {
    Assumptions.assumeTrue(
        PostgresServer.missing().isEmpty(), () -> PostgresServer.missing().orElseThrow());
    String url = PostgresServer.shared().createDatabase();

    assertThat(
            table("PostgreSQL", LEVELS, (isolation, steps) -> onPostgresql(url, isolation, steps)))
        .isEqualTo(TABLE);
  }

  private static String withoutSecondColumn(String table) {
    return table.replaceAll("(?m)^(\\|[^|]*)\\|[^|]*", "$1");
  }

  private static String table(String title, List<String> levels, Database database)
      throws Exception {
    StringBuilder table =
        new StringBuilder(
            "| anomaly | "
                + String.join(" | ", levels)
                + " |\n"
                + "|---".repeat(1 + levels.size())
                + "|\n");
    for (Anomaly anomaly : ANOMALIES) {
      table.append("| ").append(anomaly.name);
      for (String isolation : levels) {
        List<String> results = database.run(isolation, anomaly.schedule.split(" "));
        String outcome = "1: %s2: %s3: %s".formatted(results.toArray());
        table.append(outcome.matches(anomaly.outcomePattern) ? " | **occurs**" : " | prevented");
      }
      table.append(" |\n");
    }
    System.out.println(title + "\n" + table);
    return table.toString();
  }

  private static List<String> onStore(String isolation, String[] steps) {
    String[] results = {"", "", ""};
    Transaction[] transactions = new Transaction[3];
    try (BTreeStore store = BTreeStore.open(CrashFileSystem.create().getPath("/store"))) {
      Tree<Integer, Integer> test = store.tree("test", ints(), ints());
      store.useTransaction(tx -> Map.of(1, 10, 2, 20).forEach(test.in(tx)::put));
      for (String step : steps) {
        int i = step.charAt(0) - '1';
        transactions[i] =
            transactions[i] != null ? transactions[i] : store.begin(Isolation.valueOf(isolation));
        results[i] += onStore(test, transactions[i], step);
      }
    }
    return List.of(results);
  }

  private static String onStore(Tree<Integer, Integer> test, Transaction tx, String step) {
    TreeWriter<Integer, Integer> rows = test.in(tx);
    switch (step.charAt(1)) {
      case 'r' -> {
        return rows.get(step.charAt(2) - '0') + " ";
      }
      case 's' -> {
        List<Integer> values = new ArrayList<>();
        rows.entries().forEach(row -> values.add(row.getValue()));
        return values.stream()
            .filter(value -> value % 3 == 0)
            .map(value -> value + " ")
            .findFirst()
            .orElse("none ");
      }
      case 'w' -> rows.put(step.charAt(2) - '0', Integer.valueOf(step.substring(4)));
      case 'a' -> tx.close();
      default -> {
        try {
          tx.commit();
          return "commit ";
        } catch (ConflictException e) {
          return "conflict ";
        }
      }
    }
    return "";
  }

  private static List<String> onPostgresql(String url, String isolation, String[] steps)
      throws Exception {
    try (Connection observer = DriverManager.getConnection(url);
        Session first = new Session(url, isolation);
        Session second = new Session(url, isolation);
        Session third = new Session(url, isolation)) {
      query(
          observer,
          "DROP TABLE IF EXISTS test; CREATE TABLE test (id int PRIMARY KEY, value int); INSERT INTO test VALUES (1, 10), (2, 20)");
      List<Session> sessions = List.of(first, second, third);
      for (String step : steps) {
        sessions.get(step.charAt(0) - '1').submit(step);
        for (Session session : sessions) {
          session.awaitIdleOrBlocked(observer);
        }
      }
      return sessions.stream().map(session -> session.results.join()).toList();
    }
  }

  private static String query(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      ResultSet rows = statement.getResultSet();
      return (rows.next() ? rows.getString(1) : "none") + " ";
    }
  }

  /**
   * A transaction with a thread of its own, because PostgreSQL blocks the second writer of a row.
   */
  private static final class Session implements AutoCloseable {
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Connection connection;
    private final String process;
    CompletableFuture<String> results = CompletableFuture.completedFuture("");

    Session(String url, String isolation) throws SQLException {
      connection = DriverManager.getConnection(url);
      process = query(connection, "SELECT pg_backend_pid()");
      query(connection, "BEGIN ISOLATION LEVEL " + isolation.replace('_', ' '));
    }

    void submit(String step) {
      results =
          results.thenApplyAsync(
              before -> before.contains("conflict") ? before : before + run(step), thread);
    }

    private String run(String step) {
      try {
        return switch (step.charAt(1)) {
          case 'r' -> query(connection, "SELECT value FROM test WHERE id = " + step.charAt(2));
          case 's' -> query(connection, "SELECT value FROM test WHERE value % 3 = 0");
          case 'w' ->
              query(
                  connection,
                  "INSERT INTO test VALUES (%s, %s) ON CONFLICT (id) DO UPDATE SET value = excluded.value"
                      .formatted(step.charAt(2), step.substring(4)));
          case 'a' -> query(connection, "ROLLBACK");
          default -> query(connection, "COMMIT") + "commit ";
        };
      } catch (SQLException e) {
        assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("40001");
        return "conflict ";
      }
    }

    void awaitIdleOrBlocked(Connection observer) throws Exception {
      while (true) {
        try {
          results.get(5, TimeUnit.MILLISECONDS);
          return;
        } catch (TimeoutException running) {
          if (!query(observer, "SELECT pg_blocking_pids(" + process + ")").startsWith("{}")) {
            return;
          }
        }
      }
    }

    @Override
    public void close() throws SQLException {
      thread.shutdown();
      connection.close();
    }
  }
}
