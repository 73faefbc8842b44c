package io.ashlar.sharding.jdbc;

import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A connection that borrows physical connections when statements need them, and repeats its
 * settings and savepoints on each. It belongs to one thread at a time.
 */
public abstract class LogicalConnection extends ForwardingConnection {
  /** By the name of their database. Concurrent for {@code abort}. */
  private final Map<String, Connection> physical = new ConcurrentHashMap<>(4);

  private final Map<String, Jdbc.Setter<Connection>> settings = new LinkedHashMap<>(4);
  private final List<LogicalStatement> statements = new ArrayList<>(2);
  private final List<Mark> savepoints = new ArrayList<>(0);
  private int savepointCount;
  private boolean autoCommit = true;
  private boolean readOnly;
  private boolean serializable;
  private volatile boolean closed;

  private record Mark(int id, @Nullable String name) implements Savepoint {
    @Override
    public int getSavepointId() {
      return id;
    }

    @Override
    public String getSavepointName() {
      return name == null ? sql() : name;
    }

    String sql() {
      return "SAVEPOINT ashlar_" + id;
    }
  }

  /** Routes and runs a command. */
  protected abstract Result run(Execution execution, Command command) throws SQLException;

  /** Routes and runs a batch, and fills in the update counts. */
  protected abstract Result runBatch(Execution execution, List<Command> commands, long[] counts)
      throws SQLException;

  /** Returns a physical connection for metadata. */
  protected abstract Connection anyConnection() throws SQLException;

  /** Commits the transaction. */
  protected abstract void commitTransaction() throws SQLException;

  /** Forgets the state of a transaction, which has committed or rolled back. */
  protected abstract void transactionEnded();

  /** Called after all physical connections were returned. */
  protected void released() {}

  /** Returns whether each statement is a transaction. */
  protected final boolean isAutoCommit() {
    return autoCommit;
  }

  /** Returns whether the caller has declared that it only reads. */
  @Override
  public final boolean isReadOnly() {
    return readOnly;
  }

  /** Returns whether the caller has set the isolation level {@code SERIALIZABLE}. */
  protected final boolean isSerializable() {
    return serializable;
  }

  /** Returns the physical connections by the name of their database. */
  protected final Map<String, Connection> physical() {
    return physical;
  }

  /** Adopts a physical connection, and applies the settings of this one to it. */
  protected final Connection adopt(String database, Connection connection) throws SQLException {
    try {
      connection.setAutoCommit(true); // A rollback must not undo the settings.
      for (Jdbc.Setter<Connection> setting : settings.values()) {
        setting.applyTo(connection);
      }
      connection.setAutoCommit(autoCommit);
      for (Mark savepoint : savepoints) {
        Jdbc.update(connection, savepoint.sql());
      }
    } catch (SQLException | RuntimeException e) {
      Jdbc.release(connection);
      throw e;
    }
    physical.put(database, connection);
    return connection;
  }

  private void requireOpen() throws SQLException {
    if (closed) {
      throw Errors.invalid("This connection has been closed.", "08003");
    }
  }

  private void onAll(Jdbc.Setter<Connection> call) throws SQLException {
    requireOpen();
    for (Connection connection : physical.values()) {
      call.applyTo(connection);
    }
  }

  @Override
  protected final Connection delegate() throws SQLException {
    requireOpen();
    return anyConnection();
  }

  @Override
  protected final <S extends Statement> S statement(Class<S> type, StatementFactory factory)
      throws SQLException {
    requireOpen();
    LogicalStatement statement = new LogicalStatement(this, factory);
    statements.add(statement);
    return type.cast(type == CallableStatement.class ? statement.asCallable() : statement);
  }

  @Override
  protected final void configure(String name, Jdbc.Setter<Connection> setter) throws SQLException {
    onAll(setter);
    settings.put(name, setter);
  }

  @Override
  public final void setReadOnly(boolean next) throws SQLException {
    super.setReadOnly(next);
    readOnly = next;
  }

  @Override
  public final void setTransactionIsolation(int level) throws SQLException {
    super.setTransactionIsolation(level);
    serializable = level == TRANSACTION_SERIALIZABLE;
  }

  @Override
  public final boolean getAutoCommit() throws SQLException {
    requireOpen();
    return autoCommit;
  }

  @Override
  public final void setAutoCommit(boolean next) throws SQLException {
    if (next && !autoCommit) {
      commit();
    }
    autoCommit = next;
    onAll(connection -> connection.setAutoCommit(next));
  }

  @Override
  public final void commit() throws SQLException {
    requireTransaction("commit");
    try {
      commitTransaction();
    } finally {
      savepoints.clear();
      transactionEnded();
    }
  }

  @Override
  public final void rollback() throws SQLException {
    requireTransaction("rollback");
    rollBackAll();
    savepoints.clear();
    transactionEnded();
  }

  @Override
  public void rollback(Savepoint savepoint) throws SQLException {
    returnTo(savepoint, "ROLLBACK TO ", 1);
  }

  @Override
  public final void releaseSavepoint(Savepoint savepoint) throws SQLException {
    returnTo(savepoint, "RELEASE ", 0);
  }

  @Override
  public final @Nullable SQLWarning getWarnings() {
    return null;
  }

  @Override
  public final void clearWarnings() throws SQLException {
    onAll(Connection::clearWarnings);
  }

  @Override
  public final boolean isClosed() {
    return closed;
  }

  @Override
  public final void abort(Executor executor) throws SQLException {
    for (Connection connection : physical.values()) {
      connection.abort(executor);
    }
    close();
  }

  /** Rolls back everywhere. A connection that fails is dropped, which rolls back, too. */
  protected final void rollBackAll() {
    physical.forEach((database, connection) -> {
      try {
        connection.rollback();
      } catch (SQLException broken) {
        Jdbc.closeQuietly(physical.remove(database));
        close(); // Its session state is lost.
      }
    });
  }

  @Override
  public final Savepoint setSavepoint() throws SQLException {
    return setSavepoint(null);
  }

  @Override
  public Savepoint setSavepoint(@Nullable String name) throws SQLException {
    requireTransaction("set a savepoint");
    Mark savepoint = new Mark(++savepointCount, name);
    for (Connection connection : physical.values()) {
      Jdbc.update(connection, savepoint.sql());
    }
    savepoints.add(savepoint);
    return savepoint;
  }

  private void returnTo(Savepoint savepoint, String verb, int kept) throws SQLException {
    int index = savepoint instanceof Mark mark ? savepoints.indexOf(mark) : -1;
    if (index < 0) {
      throw Errors.invalid("The savepoint does not exist in this transaction.", "3B001");
    }
    for (Connection connection : physical.values()) {
      Jdbc.update(connection, verb + savepoints.get(index).sql());
    }
    savepoints.subList(index + kept, savepoints.size()).clear();
  }

  void forget(LogicalStatement statement) {
    statements.remove(statement);
  }

  /** Closes the statements, rolls back, and returns the physical connections. */
  @Override
  public final void close() {
    closed = true;
    while (!statements.isEmpty()) {
      statements.get(statements.size() - 1).close();
    }
    physical.values().forEach(Jdbc::release);
    physical.clear();
    transactionEnded();
    released();
  }
}
