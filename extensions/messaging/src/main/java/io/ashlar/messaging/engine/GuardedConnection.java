package io.ashlar.messaging.engine;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A view of a connection and its statements that rejects every call and every SQL command that
 * would end the transaction. Confined to one thread.
 */
final class GuardedConnection {
  private static final Set<String> TAKING_SQL =
      Set.of(
          "prepareStatement",
          "prepareCall",
          "execute",
          "executeQuery",
          "executeUpdate",
          "executeLargeUpdate",
          "addBatch");

  private final Connection view;
  private boolean isTainted;

  GuardedConnection(Connection connection) {
    view = guard(Connection.class, connection);
  }

  Connection view() {
    return view;
  }

  /** Returns whether the user has changed a setting, or has obtained the driver's own objects. */
  boolean isTainted() {
    return isTainted;
  }

  private <T> T guard(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            GuardedConnection.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                invoke(proxy, target, method, arguments == null ? new Object[0] : arguments)));
  }

  @SuppressWarnings("ReferenceEquality") // A connection or a statement equals only itself.
  private @Nullable Object invoke(Object proxy, Object target, Method method, Object[] arguments)
      throws Throwable {
    String name = method.getName();
    if (name.equals("equals")) {
      return proxy == arguments[0];
    }
    if (name.equals("close") && proxy == view) {
      return null;
    }
    if (name.equals("getConnection")) {
      return view;
    }
    if (name.equals("unwrap") && ((Class<?>) arguments[0]).isInstance(proxy)) {
      return proxy;
    }
    SqlEffect effect = effect(name, arguments);
    if (effect == SqlEffect.ENDS_TRANSACTION) {
      throw new IllegalStateException(
          "a handler must not end its transaction, but has called "
              + name
              + (arguments.length == 0 ? "()" : "(" + arguments[0] + ")")
              + ": return to commit, or throw to roll back");
    }
    isTainted |= effect == SqlEffect.LOCAL_STATE;
    try {
      Object result = method.invoke(target, arguments);
      Class<?> type = method.getReturnType();
      return Statement.class.isAssignableFrom(type) ? guard(type, result) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static SqlEffect effect(String method, Object[] arguments) {
    if (arguments.length == 0) {
      boolean ends = method.equals("commit") || method.equals("rollback");
      return ends ? SqlEffect.ENDS_TRANSACTION : SqlEffect.NONE;
    }
    if (TAKING_SQL.contains(method) && arguments[0] instanceof String sql) {
      return SqlEffect.of(sql);
    }
    return switch (method) {
      case "setAutoCommit" -> (Boolean) arguments[0] ? SqlEffect.ENDS_TRANSACTION : SqlEffect.NONE;
      case "setSchema" ->
          throw new IllegalStateException(
              "setSchema would outlast the transaction: run SET LOCAL search_path instead");
      case "unwrap" -> SqlEffect.LOCAL_STATE;
      default -> SqlEffect.NONE;
    };
  }
}
