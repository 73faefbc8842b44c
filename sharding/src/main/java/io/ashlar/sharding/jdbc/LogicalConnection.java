package io.ashlar.sharding.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A connection that borrows physical connections when statements need them, and repeats its
 * settings and savepoints on each. It belongs to one thread at a time.
 */
public abstract class LogicalConnection extends Facade {
  /** By the name of their database. Concurrent for {@code abort}. */
  private final Map<String, Connection> physical = new ConcurrentHashMap<>(4);

  private final Map<String, Invocation> settings = new LinkedHashMap<>(4);
  private final List<LogicalStatement> statements = new ArrayList<>(2);
  private final List<Mark> savepoints = new ArrayList<>(0);
  private int savepointCount;
  private boolean autoCommit = true;
  private boolean readOnly;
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
  protected abstract void commit() throws SQLException;

  /** Forgets the state of a transaction, which has committed or rolled back. */
  protected abstract void transactionEnded();

  /** Called after a rollback to a savepoint. */
  protected void recovered() {}

  /** Called after all physical connections were returned. */
  protected void released() {}

  /** Returns whether each statement is a transaction. */
  protected final boolean isAutoCommit() {
    return autoCommit;
  }

  /** Returns whether the caller has declared that it only reads. */
  protected final boolean isReadOnly() {
    return readOnly;
  }

  /** Returns whether the caller has set the isolation level {@code SERIALIZABLE}. */
  protected final boolean isSerializable() {
    Invocation setter = settings.get("setTransactionIsolation");
    return setter != null && setter.arguments().contains(Connection.TRANSACTION_SERIALIZABLE);
  }

  /** Returns the physical connections by the name of their database. */
  protected final Map<String, Connection> physical() {
    return physical;
  }

  /** Adopts a physical connection, and applies the settings of this one to it. */
  protected final Connection adopt(String database, Connection connection) throws SQLException {
    try {
      for (Invocation setting : settings.values()) {
        setting.on(connection);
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

  @Override
  protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    if (closed) {
      return switch (name) {
        case "isClosed" -> true;
        case "isValid" -> false;
        case "close", "abort" -> null;
        default -> throw Errors.invalid("This connection has been closed.", "08003");
      };
    }
    switch (name) {
      case "close" -> close();
      case "commit", "rollback" -> end(name, arguments);
      case "releaseSavepoint" -> returnTo(arguments[0], "RELEASE ", 0);
      case "setAutoCommit" -> setAutoCommit((Boolean) arguments[0]);
      case "clearWarnings", "beginRequest", "endRequest" -> onAll(method, arguments);
      case "abort" -> {
        onAll(method, arguments);
        close();
      }
      case "setReadOnly",
          "setTransactionIsolation",
          "setSchema",
          "setCatalog",
          "setHoldability",
          "setTypeMap",
          "setClientInfo",
          "setNetworkTimeout" -> {
        onAll(method, arguments);
        settings.put(
            arguments.length == 2 && arguments[0] instanceof String key ? name + key : name,
            Invocation.of(method, arguments));
        readOnly = name.equals("setReadOnly") ? (Boolean) arguments[0] : readOnly;
      }
      default -> {
        return get(proxy, method, arguments);
      }
    }
    return null;
  }

  private @Nullable Object get(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    return switch (method.getName()) {
      case "createStatement", "prepareStatement", "prepareCall" -> {
        LogicalStatement statement =
            new LogicalStatement(this, proxy, Invocation.of(method, arguments));
        statements.add(statement);
        yield statement.as(method.getReturnType());
      }
      case "isClosed" -> false;
      case "getAutoCommit" -> autoCommit;
      case "isReadOnly" -> readOnly;
      case "getWarnings" -> null;
      case "setSavepoint" -> setSavepoint(arguments.length == 0 ? null : (String) arguments[0]);
      case "getMetaData" ->
          ownedBy(proxy, "getConnection", DatabaseMetaData.class, anyConnection().getMetaData());
      default -> forward(anyConnection(), method, arguments);
    };
  }

  private void onAll(Method method, Object[] arguments) throws SQLException {
    for (Connection connection : physical.values()) {
      forward(connection, method, arguments);
    }
  }

  private void setAutoCommit(boolean next) throws SQLException {
    if (next && !autoCommit) {
      end("commit", new Object[0]);
    }
    autoCommit = next;
    for (Connection connection : physical.values()) {
      connection.setAutoCommit(next);
    }
  }

  private void end(String how, Object[] arguments) throws SQLException {
    requireTransaction(how);
    if (arguments.length == 1) {
      returnTo(arguments[0], "ROLLBACK TO ", 1);
      recovered();
      return;
    }
    try {
      if (how.equals("commit")) {
        commit();
      } else {
        rollBackAll();
      }
    } finally {
      savepoints.clear();
      transactionEnded();
    }
  }

  /** Rolls back everywhere. A connection that fails is dropped, which rolls back, too. */
  protected final void rollBackAll() {
    physical.forEach((database, connection) -> {
      try {
        connection.rollback();
      } catch (SQLException broken) {
        Jdbc.closeQuietly(physical.remove(database));
      }
    });
  }

  private void requireTransaction(String action) throws SQLException {
    if (autoCommit) {
      throw Errors.invalid("Cannot " + action + " when autoCommit is enabled.", "25P01");
    }
  }

  private Savepoint setSavepoint(@Nullable String name) throws SQLException {
    requireTransaction("set a savepoint");
    Mark savepoint = new Mark(++savepointCount, name);
    for (Connection connection : physical.values()) {
      Jdbc.update(connection, savepoint.sql());
    }
    savepoints.add(savepoint);
    return savepoint;
  }

  private void returnTo(Object savepoint, String verb, int kept) throws SQLException {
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
