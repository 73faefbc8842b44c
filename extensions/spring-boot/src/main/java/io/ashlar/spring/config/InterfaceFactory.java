package io.ashlar.spring.config;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.AbstractFactoryBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Creates a bean whose interface is known only at run time. Unlike an instance supplier, such a
 * definition survives ahead-of-time processing.
 *
 * @param <T> the bean's interface; subclasses keep this parameter, from which Spring learns the
 *     type
 */
public abstract class InterfaceFactory<T> extends AbstractFactoryBean<T> {
  private final Class<T> type;

  /**
   * Creates a factory.
   *
   * @param type the bean's interface
   */
  protected InterfaceFactory(Class<T> type) {
    this.type = type;
  }

  /**
   * {@return the definition of a bean}
   *
   * @param factory a subclass whose constructor begins with the interface
   * @param type the bean's interface
   */
  public static RootBeanDefinition define(Class<?> factory, Class<?> type) {
    RootBeanDefinition definition = new RootBeanDefinition(factory);
    definition.getConstructorArgumentValues().addIndexedArgumentValue(0, type);
    definition.setTargetType(ResolvableType.forClassWithGenerics(factory, type));
    return definition;
  }

  @Override
  public final Class<T> getObjectType() {
    return type;
  }

  /** {@return the beans of the application} */
  protected final BeanFactory beans() {
    return Objects.requireNonNull(getBeanFactory());
  }

  /**
   * {@return an implementation of the interface, which must be a functional one}
   *
   * @param body gets the arguments of the abstract method, and returns its result
   */
  @SuppressWarnings("ReferenceEquality") // equals of the proxy
  protected final T implementBy(Function<Object[], @Nullable Object> body) {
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
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
