package io.ashlar.sharding.jdbc;

import io.ashlar.resilience.Deadline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The physical statements of one execution, which get the settings of the logical statement.
 * Thread-safe, because shards are queried in parallel and any thread may cancel.
 */
public final class Execution {
  private final StatementFactory factory;
  private final Settings settings;

  /** The caller's own call of {@code execute}, which may ask for generated keys; or null. */
  private final Jdbc.@Nullable Setter<Statement> plainCall;

  private final @Nullable Deadline deadline = Deadline.current();
  private final Collection<Statement> statements = new ConcurrentLinkedQueue<>();
  private volatile boolean fetchesAllRows;

  /** The settings that rewritten queries must respect, and the setters of all settings. */
  public record Settings(
      int maxRows, int fetchSize, int queryTimeout, List<Jdbc.Setter<Statement>> setters) {}

  Execution(
      StatementFactory factory, Settings settings, Jdbc.@Nullable Setter<Statement> plainCall) {
    this.factory = factory;
    this.settings = settings;
    this.plainCall = plainCall;
  }

  /**
   * Ignores the fetch size, as the driver does in auto-commit mode. A commit closes its cursors.
   */
  public void fetchAllRows() {
    fetchesAllRows = true;
  }

  /** Runs a command unchanged. */
  public Result run(Connection connection, Command command) throws SQLException {
    Statement statement = create(connection);
    if (isPrepared()) {
      command.parameters().bindAll((PreparedStatement) statement).execute();
    } else if (plainCall != null) {
      plainCall.applyTo(statement);
    } else {
      statement.execute(command.sql());
    }
    return Result.of(statement);
  }

  /**
   * Runs a command between two other pieces of SQL in one round trip, and returns the last row that
   * any of them produces.
   */
  public List<String> runBetween(
      String prefix, Command command, String suffix, Connection connection) throws SQLException {
    // The line break ends a comment at the end of the command.
    String sql = prefix + ";" + command.sql() + "\n;" + suffix;
    if (!isPrepared()) {
      Statement statement = create(connection);
      statement.execute(sql);
      return Jdbc.lastRow(statement);
    }
    PreparedStatement statement = prepare(connection, sql, List.of(), command.parameters());
    statement.setPoolable(false);
    command.parameters().bindAll(statement).execute();
    return Jdbc.lastRow(statement);
  }

  /** Runs commands unchanged as one batch. The result has their generated keys. */
  public Result runBatch(Connection connection, List<Command> commands, long[] counts)
      throws SQLException {
    Statement statement = create(connection);
    for (Command command : commands) {
      if (isPrepared()) {
        command.parameters().bindAll((PreparedStatement) statement).addBatch();
      } else {
        statement.addBatch(command.sql());
      }
    }
    System.arraycopy(statement.executeLargeBatch(), 0, counts, 0, counts.length);
    return new Result(statement, null, -1);
  }

  /**
   * Prepares rewritten SQL.
   *
   * @param indexes for each of its placeholders, the caller's parameter, or 0 to leave it unbound
   */
  public PreparedStatement prepare(
      Connection connection, String sql, List<Integer> indexes, Parameters parameters)
      throws SQLException {
    PreparedStatement statement =
        connection.prepareStatement(sql, resultSetType(), ResultSet.CONCUR_READ_ONLY);
    statements.add(statement);
    limitTime(statement, settings.queryTimeout());
    return parameters.bind(indexes, statement);
  }

  Statement create(Connection connection) throws SQLException {
    Statement statement = factory.creator().run(connection);
    statements.add(statement);
    for (Jdbc.Setter<Statement> setter : settings.setters()) {
      setter.applyTo(statement);
    }
    if (fetchesAllRows) {
      statement.setFetchSize(0);
    }
    if (deadline != null) {
      limitTime(statement, settings.queryTimeout());
    }
    return statement;
  }

  private void limitTime(Statement statement, int seconds) throws SQLException {
    long limit = seconds;
    if (deadline != null) {
      if (deadline.hasPassed()) {
        throw new SQLTimeoutException("The caller's deadline has passed", "57014");
      }
      long left = TimeUnit.NANOSECONDS.toSeconds(deadline.leftNanos()) + 1;
      limit = Math.min(left, seconds == 0 ? Integer.MAX_VALUE / 1_000 : seconds);
    }
    statement.setQueryTimeout((int) limit);
  }

  /** Returns the settings of the logical statement. */
  public Settings settings() {
    return settings;
  }

  public boolean isPrepared() {
    return factory.sql() != null;
  }

  /** Returns the requested type of result sets. */
  public int resultSetType() {
    return factory.resultSetType();
  }

  /** Returns the requested concurrency of result sets. */
  public int concurrency() {
    return factory.concurrency();
  }

  /** Cancels the statements that are running. */
  public void cancel() {
    for (Statement statement : statements) {
      Jdbc.closeQuietly(statement::cancel);
    }
  }

  /** Closes one statement early. */
  public void close(Statement statement) {
    statements.remove(statement);
    Jdbc.closeQuietly(statement);
  }

  /** Closes all statements so far. */
  public void close() {
    statements.forEach(Jdbc::closeQuietly);
    statements.clear();
  }
}
