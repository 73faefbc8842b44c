package io.ashlar.sharding;

import io.ashlar.sharding.jdbc.Jdbc;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import javax.sql.DataSource;

/**
 * Lets a process die at one of its round trips to any database: either before the request arrives,
 * or after it has had its effect. Its connections then end, and it gets no new ones.
 */
public final class Outage {
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private final AtomicInteger step = new AtomicInteger();
  private volatile BiPredicate<Integer, String> fatal = (number, event) -> false;
  private volatile boolean dead;

  /** Counts from now: step 0 is before the first round trip, step 1 after it, and so on. */
  public void atStep(int number) {
    step.set(0);
    fatal = (current, event) -> current == number;
  }

  /** Dies at an event such as {@code "after commit"} or {@code "before CREATE SUBSCRIPTION"}. */
  public void at(Predicate<String> test) {
    fatal = (current, event) -> test.test(event);
  }

  public boolean hasHappened() {
    return dead;
  }

  public void end() {
    fatal = (number, event) -> false;
    dead = false;
  }

  public DataSource wrap(DataSource source) {
    return wrap(DataSource.class, source, "");
  }

  private <T> T wrap(Class<T> type, Object target, String sql) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          String name = method.getName();
          String text = arguments != null && arguments[0] instanceof String given ? given : sql;
          boolean isRoundTrip = name.startsWith("execute") || name.equals("commit");
          if (isRoundTrip || name.equals("getConnection")) {
            pass(isRoundTrip, "before " + (text.isEmpty() ? name : text));
          }
          Object result;
          try {
            result = method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
          if (isRoundTrip) {
            pass(true, "after " + (text.isEmpty() ? name : text));
          }
          if (result instanceof Connection connection) {
            connections.add(connection);
          }
          return !name.equals("unwrap")
                  && (result instanceof Connection || result instanceof Statement)
              ? wrap(method.getReturnType(), result, text)
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void pass(boolean counts, String event) throws SQLException {
    if (!dead && counts && fatal.test(step.getAndIncrement(), event)) {
      dead = true;
      for (Connection connection : connections) {
        if (!connection.isClosed()) {
          connection.abort(Runnable::run);
          Jdbc.closeQuietly(() -> connection.createStatement().close()); // The pool evicts it now.
        }
      }
      connections.clear();
    }
    if (dead) {
      throw new SQLException("lost " + event, "08006");
    }
  }
}
