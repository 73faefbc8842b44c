package io.ashlar.spring.config;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A type that Spring Boot 4 has moved to another package. One jar serves both versions, so it
 * implements such interfaces by proxies.
 *
 * @param type the type in the version that is present
 */
public record MovedType(Class<?> type) {
  /**
   * {@return the first of the types that is present}
   *
   * @param names the type's names, in any order
   */
  public static Optional<MovedType> find(String... names) {
    ClassLoader loader = MovedType.class.getClassLoader();
    return Arrays.stream(names)
        .filter(name -> ClassUtils.isPresent(name, loader))
        .findFirst()
        .map(name -> new MovedType(ClassUtils.resolveClassName(name, loader)));
  }

  /**
   * {@return the definition of a bean that implements this functional interface}
   *
   * @param body gets the arguments of the abstract method, and returns its result
   */
  @SuppressWarnings("ReferenceEquality") // equals of the proxy
  public RootBeanDefinition implementedBy(Function<Object[], @Nullable Object> body) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() == Object.class) {
            return ReflectionUtils.isEqualsMethod(method)
                ? proxy == arguments[0]
                : method.invoke(body);
          }
          return method.isDefault()
              ? InvocationHandler.invokeDefault(proxy, method, arguments)
              : body.apply(arguments);
        };
    RootBeanDefinition definition = new RootBeanDefinition(type);
    definition.setInstanceSupplier(
        () -> Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    return definition;
  }
}
