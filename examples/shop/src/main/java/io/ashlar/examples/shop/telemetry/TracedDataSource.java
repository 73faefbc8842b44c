package io.ashlar.examples.shop.telemetry;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Creates spans for a long wait at the pool, for prepared statements and for commits. Outside of a
 * sampled trace it returns the pool's own connections, so most requests pay nothing. A span has the
 * text of its statement, but never the parameters.
 */
final class TracedDataSource extends DelegatingDataSource {
  private static final Logger LOG = LoggerFactory.getLogger(TracedDataSource.class);

  /** Spans for shorter waits would be a quarter of each trace. */
  private static final Duration MIN_WAIT = Duration.ofMillis(5);

  private final Supplier<Tracer> tracer;

  TracedDataSource(DataSource pool, Supplier<Tracer> tracer) {
    super(pool);
    this.tracer = tracer;
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (!Span.current().getSpanContext().isSampled()) {
      return borrow();
    }
    Instant start = Instant.now();
    Connection connection;
    try {
      connection = borrow();
    } catch (SQLException e) {
      waitSince(start).setStatus(StatusCode.ERROR, String.valueOf(e.getMessage())).end();
      throw e;
    }
    if (Instant.now().isAfter(start.plus(MIN_WAIT))) {
      waitSince(start).end();
    }
    return traced(Connection.class, connection, "COMMIT");
  }

  private Span waitSince(Instant start) {
    return tracer.get().spanBuilder("get connection").setStartTimestamp(start).startSpan();
  }

  /**
   * Gets a connection from the pool, and logs a failure. An rpc caller has often timed out by then,
   * so no other log line would name the cause.
   */
  private Connection borrow() throws SQLException {
    try {
      return super.getConnection();
    } catch (SQLException e) {
      if (Span.current().getSpanContext().isValid()) {
        LOG.atError().addKeyValue("cause", e.getMessage()).log("No connection to the database");
      }
      throw e;
    }
  }

  private <T> T traced(Class<T> type, Object target, String sql) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, new Calls(target, sql)));
  }

  /** The calls of a connection or of one of its statements. */
  private final class Calls implements InvocationHandler {
    private final Object target;
    private final String sql;

    Calls(Object target, String sql) {
      this.target = target;
      this.sql = sql;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Spring compares connections by identity.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
        throws Throwable {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "prepareStatement" ->
            traced(PreparedStatement.class, call(method, arguments), (String) arguments[0]);
        case "commit", "execute", "executeQuery", "executeUpdate", "executeBatch" ->
            callInSpan(method, arguments);
        default -> call(method, arguments);
      };
    }

    private Object callInSpan(Method method, Object[] arguments) throws Throwable {
      Span span =
          tracer
              .get()
              .spanBuilder(sql.strip().split("\\s", 2)[0])
              .setSpanKind(SpanKind.CLIENT)
              .setAttribute("db.system.name", "postgresql")
              .setAttribute("db.query.text", sql)
              .startSpan();
      try {
        return call(method, arguments);
      } catch (SQLException e) {
        // The message may quote values.
        span.setStatus(StatusCode.ERROR, "SQLSTATE " + e.getSQLState());
        throw e;
      } finally {
        span.end();
      }
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
      try {
        return method.invoke(target, arguments);
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }
}
