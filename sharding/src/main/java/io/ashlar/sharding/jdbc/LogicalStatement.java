package io.ashlar.sharding.jdbc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A statement that records its settings and parameters, and is routed when it is executed. */
final class LogicalStatement extends Facade {
  private final LogicalConnection owner;
  private final Object connection;
  private final Invocation factory;
  private final Map<String, Invocation> settings = new LinkedHashMap<>();
  private final List<Command> batch = new ArrayList<>();
  private Parameters parameters = new Parameters();

  /** Volatile for {@code cancel}. All other fields belong to the thread of the connection. */
  private volatile @Nullable Execution execution;

  private @Nullable Result result;
  private @Nullable ResultSet rows;
  private boolean closed;

  LogicalStatement(LogicalConnection owner, Object connection, Invocation factory) {
    this.owner = owner;
    this.connection = connection;
    this.factory = factory;
  }

  @Override
  protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    if (name.equals("isClosed")) {
      return closed;
    }
    if (closed && !name.equals("close")) {
      throw Errors.invalid("This statement has been closed.", "55000");
    }
    switch (name) {
      case "close" -> close();
      case "cancel" -> Optional.ofNullable(execution).ifPresent(Execution::cancel);
      case "clearParameters" -> parameters = new Parameters();
      case "addBatch" -> batch.add(command(arguments, parameters.copy()));
      case "clearBatch" -> batch.clear();
      case "clearWarnings" -> {}
      case "registerOutParameter" ->
          settings.put(name + arguments[0], Invocation.of(method, arguments));
      default -> {
        if (!name.startsWith("set")) {
          return name.startsWith("execute")
              ? execute(proxy, method, arguments)
              : get(proxy, method, arguments);
        }
        if (method.getDeclaringClass() == PreparedStatement.class) {
          parameters.set(method, arguments);
        } else {
          settings.put(name.replace("Large", ""), Invocation.of(method, arguments));
        }
      }
    }
    return null;
  }

  private Command command(Object[] arguments, Parameters values) throws SQLException {
    boolean prepared = !factory.method().getName().equals("createStatement");
    if (prepared && arguments.length > 0) {
      throw Errors.invalid("A prepared statement takes no further SQL.", "42809");
    }
    Object sql = prepared ? factory.arguments().get(0) : arguments[0];
    return new Command((String) requireNonNull(sql, "sql"), values);
  }

  private @Nullable Object execute(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    String name = method.getName();
    Execution next = begin(arguments.length == 2 ? withKeys(method, arguments) : null);
    if (name.endsWith("Batch")) {
      List<Command> commands = List.copyOf(batch);
      batch.clear();
      long[] counts = new long[commands.size()];
      if (!commands.isEmpty()) {
        result = owner.runBatch(next, commands, counts);
      }
      return name.contains("Large")
          ? counts
          : Arrays.stream(counts).mapToInt(count -> (int) count).toArray();
    }
    Result produced = owner.run(next, command(arguments, parameters));
    show(proxy, produced);
    if (name.equals("execute")) {
      return rows != null;
    }
    if (name.equals("executeQuery")) {
      if (rows == null) {
        throw new SQLException("No results were returned by the query.", "02000");
      }
      return rows;
    }
    if (rows != null) {
      throw new SQLException("A result was returned when none was expected.", "0100E");
    }
    return name.contains("Large") ? (Object) produced.count() : (Object) (int) produced.count();
  }

  private static Invocation withKeys(Method method, Object[] arguments) {
    try {
      return Invocation.of(
          Statement.class.getMethod("execute", method.getParameterTypes()), arguments);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private Execution begin(@Nullable Invocation withKeys) {
    discard();
    Execution next = new Execution(factory, settings.values(), withKeys);
    execution = next;
    return next;
  }

  private void show(Object proxy, Result next) {
    result = next;
    rows = next.rows() == null ? null : owned(proxy, next.rows());
  }

  private static ResultSet owned(Object proxy, ResultSet physical) {
    return ownedBy(proxy, "getStatement", ResultSet.class, physical);
  }

  private @Nullable Object get(Object proxy, Method method, Object[] arguments)
      throws SQLException {
    Result current = result;
    return switch (method.getName()) {
      case "getConnection" -> connection;
      case "getResultSet" -> rows;
      case "getUpdateCount" -> current == null ? -1 : (int) current.count();
      case "getLargeUpdateCount" -> current == null ? -1L : current.count();
      case "getWarnings" -> current == null ? null : current.statement().getWarnings();
      case "getMoreResults" -> current != null && nextResult(proxy, current.statement());
      case "getMaxRows", "getQueryTimeout", "getFetchSize", "getMaxFieldSize" ->
          new Execution(factory, settings.values(), null)
              .setting("s" + method.getName().substring(1));
      case "closeOnCompletion" ->
          throw Errors.rejected("closeOnCompletion is not supported", "Close the statement");
      default -> {
        Object value = forward(physical(), method, arguments);
        yield value instanceof ResultSet keys ? owned(proxy, keys) : value;
      }
    };
  }

  private boolean nextResult(Object proxy, Statement physical) throws SQLException {
    Jdbc.closeQuietly(rows);
    if (physical.isClosed()) { // The rows were streamed.
      result = null;
      rows = null;
      return false;
    }
    boolean hasRows = physical.getMoreResults();
    show(proxy, Result.of(physical));
    return hasRows;
  }

  /** Returns the statement that has run, or else one that can describe the SQL. */
  private Statement physical() throws SQLException {
    if (result != null && !result.statement().isClosed()) {
      return result.statement();
    }
    Execution current = execution;
    return (current == null ? begin(null) : current).create(owner.anyConnection());
  }

  private void discard() {
    Jdbc.closeQuietly(rows);
    Execution last = execution;
    if (last != null) {
      last.close();
    }
    rows = null;
    result = null;
  }

  void close() {
    closed = true;
    discard();
    owner.forget(this);
  }

  @Override
  public String toString() {
    return "LogicalStatement" + factory.arguments();
  }
}
