package io.ashlar.sharding.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/**
 * The handler behind a dynamic proxy that forwards nearly all of the hundreds of methods of a
 * result set, a statement or metadata to one physical object.
 */
public abstract class Facade implements InvocationHandler, DriverWrapper {
  private static final Object[] NO_ARGUMENTS = {};

  /** Handles a method that is not one of {@code Object} or {@code Wrapper}. */
  protected abstract @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException;

  /** Returns a proxy with this handler. */
  public final <T> T as(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(Facade.class.getClassLoader(), new Class<?>[] {type}, this));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  public final @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws SQLException {
    Object[] arguments = given == null ? NO_ARGUMENTS : given;
    return switch (method.getName()) {
      case "equals" -> proxy == arguments[0];
      case "hashCode" -> System.identityHashCode(proxy);
      case "toString" -> toString();
      case "isWrapperFor" ->
          ((Class<?>) arguments[0]).isInstance(proxy) || isWrapperFor((Class<?>) arguments[0]);
      case "unwrap" ->
          ((Class<?>) arguments[0]).isInstance(proxy) ? proxy : unwrap((Class<?>) arguments[0]);
      default -> handle(proxy, method, arguments);
    };
  }

  /** Calls a method, and throws what it throws. */
  public static @Nullable Object forward(Object target, Method method, @Nullable Object[] arguments)
      throws SQLException {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error failure) {
        throw failure;
      }
      throw new SQLException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a view of a physical object, in which one method returns the logical owner. */
  public static <T extends Wrapper> T ownedBy(
      Object owner, String getter, Class<T> type, T target) {
    return new Facade() {
      @Override
      protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
          throws SQLException {
        return method.getName().equals(getter) ? owner : forward(target, method, arguments);
      }

      @Override
      public Wrapper wrapped() {
        return target;
      }
    }.as(type);
  }
}
