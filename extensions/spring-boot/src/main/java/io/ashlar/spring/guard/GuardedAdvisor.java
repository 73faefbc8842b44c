package io.ashlar.spring.guard;

import io.ashlar.spring.Guarded;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Applies {@link Guarded}, and checks all of its uses when the application starts.
 *
 * <p>Spring creates advisors before other beans, so this one looks up the guards lazily.
 */
final class GuardedAdvisor extends StaticMethodMatcherPointcut
    implements PointcutAdvisor, MethodInterceptor, Ordered, SmartInitializingSingleton {
  private final ConfigurableListableBeanFactory beans;
  private final Map<Class<?>, Map<Method, GuardedMethod>> methods = new ConcurrentHashMap<>();

  /** The beans that post-processors have needed before this advisor existed. */
  private final List<String> earlyBeans;

  GuardedAdvisor(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    earlyBeans =
        Stream.of(beans.getSingletonNames())
            .filter(name -> beans.getDependentBeans(name).length > 0)
            .toList();
    setClassFilter(type -> AnnotationUtils.isCandidateClass(type, Guarded.class));
  }

  @Override
  public org.springframework.aop.Pointcut getPointcut() {
    return this;
  }

  @Override
  public org.aopalliance.aop.Advice getAdvice() {
    return this;
  }

  /**
   * Places the guard outside of transactions and caches, whose advisors have the lowest precedence.
   */
  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 10;
  }

  @Override
  public boolean matches(Method method, Class<?> type) {
    return annotation(AopUtils.getMostSpecificMethod(method, type), type) != null;
  }

  private static @Nullable Guarded annotation(Method method, Class<?> type) {
    Guarded onMethod = AnnotatedElementUtils.findMergedAnnotation(method, Guarded.class);
    int modifiers = method.getModifiers();
    if (onMethod != null
        || !Modifier.isPublic(modifiers)
        || Modifier.isStatic(modifiers)
        || ReflectionUtils.isObjectMethod(method)) {
      return onMethod;
    }
    Guarded onClass = AnnotatedElementUtils.findMergedAnnotation(type, Guarded.class);
    return onClass == null || onClass.fallback().equals(method.getName()) ? null : onClass;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Object target = invocation.getThis();
    Class<?> type = target == null ? invocation.getMethod().getDeclaringClass() : target.getClass();
    Map<Method, GuardedMethod> known = methods.get(type);
    GuardedMethod guarded = known == null ? null : known.get(invocation.getMethod());
    if (guarded == null) {
      guarded = prepare(invocation.getMethod(), ClassUtils.getUserClass(type));
      methods
          .computeIfAbsent(type, any -> new ConcurrentHashMap<>())
          .put(invocation.getMethod(), guarded);
    }
    return guarded.invoke((ProxyMethodInvocation) invocation);
  }

  private GuardedMethod prepare(Method method, Class<?> type) {
    Method specific = AopUtils.getMostSpecificMethod(method, type);
    Guarded annotation = Objects.requireNonNull(annotation(specific, type));
    // The methods of a JDK proxy are final, and their parameters have no names.
    Method declared =
        Proxy.isProxyClass(type)
            ? ClassUtils.getInterfaceMethodIfPossible(specific, type)
            : specific;
    return new GuardedMethod(declared, type, annotation, beans.getBean(Guards.class), beans);
  }

  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Class<?> found = AutoProxyUtils.determineTargetClass(beans, name);
      Class<?> type = found == null ? Object.class : ClassUtils.getUserClass(found);
      // Some of Spring's own classes cannot be inspected, because they refer to absent libraries.
      if (getClassFilter().matches(type) && !type.getName().startsWith("org.springframework.")) {
        for (Method method : methodsOf(type)) {
          if (matches(method, type)) {
            if (earlyBeans.contains(name)) {
              throw new IllegalStateException(
                  "@Guarded on the bean %s would have no effect, because a post-processor needs that bean before proxies exist. Inject it with ObjectProvider"
                      .formatted(name));
            }
            prepare(method, type);
          }
        }
      }
    }
  }

  private static Method[] methodsOf(Class<?> type) {
    try {
      return ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS);
    } catch (IllegalStateException refersToAnAbsentLibrary) {
      return new Method[0];
    }
  }
}
