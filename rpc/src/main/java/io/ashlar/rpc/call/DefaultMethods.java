package io.ashlar.rpc.call;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Rejects handlers that override a default method. Default methods of a service run in the client,
 * so a handler's override would never be called.
 */
public final class DefaultMethods {
  private DefaultMethods() {}

  /**
   * Checks that a handler overrides no default method of its service.
   *
   * @throws IllegalArgumentException if it does
   */
  public static void requireNotOverridden(Class<?> service, Class<?> handler) {
    Class<?> userClass = handler;
    while (isGenerated(userClass)) {
      userClass = Objects.requireNonNull(userClass.getSuperclass());
    }
    for (Method method : service.getMethods()) {
      if (method.isDefault()
          && !method.isBridge()
          && Stream.of(userClass.getMethods()).anyMatch(own -> overrides(own, method))) {
        throw new IllegalArgumentException(
            userClass.getName()
                + " overrides the default method "
                + method.getName()
                + ", which runs in the client and never reaches the server. Make the method abstract, or remove the override.");
      }
    }
  }

  /** Returns whether a class is a proxy or a mock, which overrides every method. */
  private static boolean isGenerated(Class<?> type) {
    return Proxy.isProxyClass(type)
        || type.getName().contains("$$")
        || type.getName().contains("$MockitoMock$");
  }

  private static boolean overrides(Method own, Method inherited) {
    return !own.equals(inherited)
        && own.getName().equals(inherited.getName())
        && Arrays.equals(own.getParameterTypes(), inherited.getParameterTypes())
        // Kotlin adds a bridge for each default method that a class merely inherits.
        && Stream.of(own.getDeclaringClass().getDeclaredMethods())
            .anyMatch(each -> !each.isBridge() && each.getName().equals(own.getName()))
        && own.getDeclaringClass() != inherited.getDeclaringClass();
  }
}
