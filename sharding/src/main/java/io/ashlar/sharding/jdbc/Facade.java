package io.ashlar.sharding.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The handler behind a dynamic proxy of a JDBC interface. These interfaces have hundreds of
 * methods, nearly all of which are recorded or forwarded alike.
 */
public abstract class Facade implements InvocationHandler {
  private static final Object[] NO_ARGUMENTS = {};

  /** A call that can be repeated on a physical object. */
  public record Invocation(Method method, List<@Nullable Object> arguments) {
    static Invocation of(Method method, Object[] arguments) {
      return new Invocation(method, Arrays.asList(arguments));
    }

    /** Makes the call. */
    public void on(Object target) throws SQLException {
      forward(target, method, arguments.toArray());
    }
  }

  /** Handles a method that is not one of {@code Object} or {@code Wrapper}. */
  protected abstract @Nullable Object handle(Object proxy, Method method, Object[] arguments)
      throws SQLException;

  /** Returns the driver's object, or null if it must not be used directly. */
  protected @Nullable Wrapper wrapped() throws SQLException {
    return null;
  }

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
      case "isWrapperFor" -> isWrapperFor(proxy, (Class<?>) arguments[0]);
      case "unwrap" -> unwrap(proxy, (Class<?>) arguments[0]);
      default -> handle(proxy, method, arguments);
    };
  }

  private boolean isWrapperFor(Object proxy, Class<?> type) throws SQLException {
    if (type.isInstance(proxy)) {
      return true;
    }
    Wrapper wrapped = wrapped();
    return wrapped != null && wrapped.isWrapperFor(type);
  }

  private Object unwrap(Object proxy, Class<?> type) throws SQLException {
    if (type.isInstance(proxy)) {
      return proxy;
    }
    Wrapper wrapped = wrapped();
    if (wrapped == null) {
      throw Errors.rejected(
          type.getName() + " would bypass the routing", "Use the pool of one database");
    }
    return wrapped.unwrap(type);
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
  static <T extends Wrapper> T ownedBy(Object owner, String getter, Class<T> type, T target) {
    return new Facade() {
      @Override
      protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
          throws SQLException {
        return method.getName().equals(getter) ? owner : forward(target, method, arguments);
      }

      @Override
      protected Wrapper wrapped() {
        return target;
      }
    }.as(type);
  }
}
