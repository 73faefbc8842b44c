package io.ashlar.sharding.jdbc;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.Deadline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The physical statements of one execution, which get the settings of the logical statement.
 * Thread-safe, because shards are queried in parallel and any thread may cancel.
 */
public final class Execution {
  private final Facade.Invocation factory;
  private final Collection<Facade.Invocation> settings;
  private final Facade.@Nullable Invocation withKeys;
  private final @Nullable Deadline deadline = Deadline.current();
  private final Collection<Statement> statements = new ConcurrentLinkedQueue<>();

  /**
   * Begins an execution in the caller's thread.
   *
   * @param factory the call that has created the logical statement
   * @param withKeys {@code execute(sql, keys)}, if a plain statement requests generated keys
   */
  Execution(
      Facade.Invocation factory,
      Collection<Facade.Invocation> settings,
      Facade.@Nullable Invocation withKeys) {
    this.factory = factory;
    this.settings = settings;
    this.withKeys = withKeys;
  }

  /** Runs a command unchanged. */
  public Result run(Connection connection, Command command) throws SQLException {
    Statement statement = create(connection);
    if (isPrepared()) {
      command.parameters().bindAll(statement);
      ((PreparedStatement) statement).execute();
    } else if (withKeys != null) {
      withKeys.on(statement);
    } else {
      statement.execute(command.sql());
    }
    return Result.of(statement);
  }

  /** Runs commands unchanged as one batch. The result has their generated keys. */
  public Result runBatch(Connection connection, List<Command> commands, Consumer<long[]> counts)
      throws SQLException {
    Statement statement = create(connection);
    for (Command command : commands) {
      if (isPrepared()) {
        command.parameters().bindAll(statement);
        ((PreparedStatement) statement).addBatch();
      } else {
        statement.addBatch(command.sql());
      }
    }
    counts.accept(statement.executeLargeBatch());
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
    limitTime(statement, setting("setQueryTimeout"));
    return parameters.bind(indexes, statement);
  }

  Statement create(Connection connection) throws SQLException {
    Statement statement =
        (Statement)
            requireNonNull(
                Facade.forward(connection, factory.method(), factory.arguments().toArray()));
    statements.add(statement);
    for (Facade.Invocation setting : settings) {
      setting.on(statement);
    }
    if (deadline != null) {
      limitTime(statement, setting("setQueryTimeout"));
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

  /** Returns the argument of a setter of the logical statement, or 0. */
  public int setting(String setter) {
    for (Facade.Invocation setting : settings) {
      if (setting.method().getName().replace("Large", "").equals(setter)) {
        long value = ((Number) requireNonNull(setting.arguments().get(0))).longValue();
        return (int) Math.min(value, Integer.MAX_VALUE);
      }
    }
    return 0;
  }

  private boolean isPrepared() {
    return !factory.method().getName().equals("createStatement");
  }

  /** Returns whether the caller has requested generated keys. */
  public boolean wantsKeys() {
    Facade.Invocation call = withKeys != null ? withKeys : factory;
    return (isPrepared() || withKeys != null)
        && call.arguments().size() == 2
        && !Objects.equals(call.arguments().get(1), Statement.NO_GENERATED_KEYS);
  }

  /** Returns the requested type of result sets. */
  public int resultSetType() {
    return option(0, ResultSet.TYPE_FORWARD_ONLY);
  }

  /** Returns the requested concurrency of result sets. */
  public int concurrency() {
    return option(1, ResultSet.CONCUR_READ_ONLY);
  }

  private int option(int position, int otherwise) {
    int first = isPrepared() ? 1 : 0;
    return factory.arguments().size() >= first + 2
        ? (Integer) requireNonNull(factory.arguments().get(first + position))
        : otherwise;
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
