package io.ashlar.sharding.jdbc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A statement that records its settings and parameters, and is routed when it is executed. */
final class LogicalStatement extends ParameterRecorder implements DriverWrapper {
  private final LogicalConnection owner;
  private final StatementFactory factory;
  private final Map<String, Jdbc.Setter<Statement>> setters = new LinkedHashMap<>();
  private final List<Command> batch = new ArrayList<>();
  private int maxRows;
  private int fetchSize;
  private int queryTimeout;

  /** Volatile for {@code cancel}. All other fields belong to the thread of the connection. */
  private volatile @Nullable Execution execution;

  private @Nullable Result result;
  private @Nullable ResultSet rows;
  private boolean closed;

  LogicalStatement(LogicalConnection owner, StatementFactory factory) {
    this.owner = owner;
    this.factory = factory;
  }

  /** Adds the methods for output parameters, which need no routing. */
  CallableStatement asCallable() {
    return new Facade() {
      @Override
      protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
          throws SQLException {
        if (method.getDeclaringClass() != CallableStatement.class) {
          return forward(LogicalStatement.this, method, arguments);
        }
        if (method.getReturnType() != void.class) {
          return forward(physical(), method, arguments);
        }
        configure(method.getName() + arguments[0], s -> forward(s, method, arguments));
        return null;
      }
    }.as(CallableStatement.class);
  }

  private Command plain(String sql) throws SQLException {
    if (factory.sql() != null) {
      throw Errors.invalid("A prepared statement takes no further SQL.", "42809");
    }
    return new Command(requireNonNull(sql, "sql"), parameters);
  }

  private Command prepared(Parameters values) {
    return new Command(requireNonNull(factory.sql(), "sql"), values);
  }

  private boolean run(Command command, Jdbc.@Nullable Setter<Statement> plainCall)
      throws SQLException {
    return show(owner.run(begin(plainCall), command));
  }

  private Execution begin(Jdbc.@Nullable Setter<Statement> plainCall) throws SQLException {
    if (closed) {
      throw Errors.invalid("This statement has been closed.", "55000");
    }
    discard();
    var settings =
        new Execution.Settings(maxRows, fetchSize, queryTimeout, List.copyOf(setters.values()));
    Execution next = new Execution(factory, settings, plainCall);
    execution = next;
    return next;
  }

  private boolean show(Result next) {
    result = next;
    rows = next.rows() == null ? null : owned(next.rows());
    return rows != null;
  }

  private ResultSet owned(ResultSet physical) {
    return Facade.ownedBy(this, "getStatement", ResultSet.class, physical);
  }

  private ResultSet requireRows() throws SQLException {
    if (rows == null) {
      throw new SQLException("No results were returned by the query.", "02000");
    }
    return rows;
  }

  private long count(boolean hasRows) throws SQLException {
    if (hasRows) {
      throw new SQLException("A result was returned when none was expected.", "0100E");
    }
    return getLargeUpdateCount();
  }

  private void configure(String name, Jdbc.Setter<Statement> setter) throws SQLException {
    setters.put(name, setter);
    if (hasOpenResult()) {
      setter.applyTo(physical());
    }
  }

  private static int notNegative(int value) throws SQLException {
    if (value < 0) {
      throw Errors.invalid("The value " + value + " must not be negative.", "22023");
    }
    return value;
  }

  /** A streamed result closes its physical statements page by page. */
  private boolean hasOpenResult() throws SQLException {
    return result != null && !result.statement().isClosed();
  }

  /** Returns the statement that has run, or else one that can describe the SQL. */
  private Statement physical() throws SQLException {
    if (hasOpenResult()) {
      return requireNonNull(result).statement();
    }
    return (result == null ? begin(null) : requireNonNull(execution)).create(owner.delegate());
  }

  private void discard() {
    Jdbc.closeQuietly(rows);
    Optional.ofNullable(execution).ifPresent(Execution::close);
    rows = null;
    result = null;
  }

  @Override
  public boolean execute(String sql) throws SQLException {
    return run(plain(sql), s -> s.execute(sql));
  }

  @Override
  public int executeUpdate(String sql) throws SQLException {
    return (int) executeLargeUpdate(sql);
  }

  @Override
  public long executeLargeUpdate(String sql) throws SQLException {
    return count(execute(sql));
  }

  @Override
  public boolean execute(String sql, int keys) throws SQLException {
    return run(plain(sql), s -> s.execute(sql, keys));
  }

  @Override
  public int executeUpdate(String sql, int keys) throws SQLException {
    return (int) executeLargeUpdate(sql, keys);
  }

  @Override
  public long executeLargeUpdate(String sql, int keys) throws SQLException {
    return count(execute(sql, keys));
  }

  @Override
  public boolean execute(String sql, int[] keys) throws SQLException {
    return run(plain(sql), s -> s.execute(sql, keys));
  }

  @Override
  public int executeUpdate(String sql, int[] keys) throws SQLException {
    return (int) executeLargeUpdate(sql, keys);
  }

  @Override
  public long executeLargeUpdate(String sql, int[] keys) throws SQLException {
    return count(execute(sql, keys));
  }

  @Override
  public boolean execute(String sql, String[] keys) throws SQLException {
    return run(plain(sql), s -> s.execute(sql, keys));
  }

  @Override
  public int executeUpdate(String sql, String[] keys) throws SQLException {
    return (int) executeLargeUpdate(sql, keys);
  }

  @Override
  public long executeLargeUpdate(String sql, String[] keys) throws SQLException {
    return count(execute(sql, keys));
  }

  @Override
  public ResultSet executeQuery(String sql) throws SQLException {
    execute(sql);
    return requireRows();
  }

  @Override
  public boolean execute() throws SQLException {
    return run(prepared(parameters), null);
  }

  @Override
  public ResultSet executeQuery() throws SQLException {
    execute();
    return requireRows();
  }

  @Override
  public int executeUpdate() throws SQLException {
    return (int) executeLargeUpdate();
  }

  @Override
  public long executeLargeUpdate() throws SQLException {
    return count(execute());
  }

  @Override
  public void addBatch() {
    batch.add(prepared(parameters.copy()));
  }

  @Override
  public void addBatch(String sql) throws SQLException {
    batch.add(plain(sql));
  }

  @Override
  public void clearBatch() {
    batch.clear();
  }

  @Override
  public int[] executeBatch() throws SQLException {
    return Arrays.stream(executeLargeBatch()).mapToInt(count -> (int) count).toArray();
  }

  @Override
  public long[] executeLargeBatch() throws SQLException {
    Execution next = begin(null);
    List<Command> commands = List.copyOf(batch);
    batch.clear();
    long[] counts = new long[commands.size()];
    if (!commands.isEmpty()) {
      result = owner.runBatch(next, commands, counts);
    }
    return counts;
  }

  @Override
  public int getMaxRows() {
    return maxRows;
  }

  @Override
  public void setMaxRows(int value) throws SQLException {
    maxRows = notNegative(value);
    configure("MaxRows", s -> s.setMaxRows(value));
  }

  @Override
  public int getFetchSize() {
    return fetchSize;
  }

  @Override
  public void setFetchSize(int value) throws SQLException {
    fetchSize = notNegative(value);
    configure("FetchSize", s -> s.setFetchSize(value));
  }

  @Override
  public int getQueryTimeout() {
    return queryTimeout;
  }

  @Override
  public void setQueryTimeout(int value) throws SQLException {
    queryTimeout = notNegative(value);
    configure("QueryTimeout", s -> s.setQueryTimeout(value));
  }

  @Override
  public void setMaxFieldSize(int bytes) throws SQLException {
    configure("MaxFieldSize", s -> s.setMaxFieldSize(bytes));
  }

  @Override
  public void setEscapeProcessing(boolean enabled) throws SQLException {
    configure("EscapeProcessing", s -> s.setEscapeProcessing(enabled));
  }

  @Override
  public void setCursorName(String name) throws SQLException {
    configure("CursorName", s -> s.setCursorName(name));
  }

  @Override
  public void setFetchDirection(int direction) throws SQLException {
    configure("FetchDirection", s -> s.setFetchDirection(direction));
  }

  @Override
  public void setPoolable(boolean poolable) throws SQLException {
    configure("Poolable", s -> s.setPoolable(poolable));
  }

  @Override
  public int getMaxFieldSize() throws SQLException {
    return physical().getMaxFieldSize();
  }

  @Override
  public int getFetchDirection() throws SQLException {
    return physical().getFetchDirection();
  }

  @Override
  public boolean isPoolable() throws SQLException {
    return physical().isPoolable();
  }

  @Override
  public int getResultSetHoldability() throws SQLException {
    return physical().getResultSetHoldability();
  }

  @Override
  public ResultSetMetaData getMetaData() throws SQLException {
    return ((PreparedStatement) physical()).getMetaData();
  }

  @Override
  public ParameterMetaData getParameterMetaData() throws SQLException {
    return ((PreparedStatement) physical()).getParameterMetaData();
  }

  @Override
  public int getResultSetType() {
    return factory.resultSetType();
  }

  @Override
  public int getResultSetConcurrency() {
    return factory.concurrency();
  }

  @Override
  public Connection getConnection() {
    return owner;
  }

  @Override
  public @Nullable ResultSet getResultSet() {
    return rows;
  }

  @Override
  public int getUpdateCount() {
    return (int) getLargeUpdateCount();
  }

  @Override
  public long getLargeUpdateCount() {
    return result == null ? -1 : result.count();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public boolean isCloseOnCompletion() {
    return false;
  }

  @Override
  public ResultSet getGeneratedKeys() throws SQLException {
    return owned(physical().getGeneratedKeys());
  }

  @Override
  public @Nullable SQLWarning getWarnings() throws SQLException {
    return hasOpenResult() ? physical().getWarnings() : null;
  }

  @Override
  public void clearWarnings() throws SQLException {
    if (hasOpenResult()) {
      physical().clearWarnings();
    }
  }

  @Override
  public boolean getMoreResults() throws SQLException {
    return getMoreResults(CLOSE_CURRENT_RESULT);
  }

  @Override
  public boolean getMoreResults(int current) throws SQLException {
    if (current != KEEP_CURRENT_RESULT) {
      Jdbc.closeQuietly(rows);
    }
    if (!hasOpenResult()) {
      discard();
      return false;
    }
    physical().getMoreResults(current);
    return show(Result.of(physical()));
  }

  @Override
  public void closeOnCompletion() throws SQLException {
    throw Errors.rejected("closeOnCompletion is not supported", "Close the statement");
  }

  @Override
  public void cancel() {
    Optional.ofNullable(execution).ifPresent(Execution::cancel);
  }

  @Override
  public void close() {
    closed = true;
    discard();
    owner.forget(this);
  }

  @Override
  public String toString() {
    try {
      return hasOpenResult() ? Jdbc.render(physical()) : String.valueOf(factory.sql());
    } catch (SQLException e) {
      return String.valueOf(factory.sql());
    }
  }
}
