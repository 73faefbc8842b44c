package io.ashlar.spring.cluster;

import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Applies {@link LeaderOnly}, and checks all of its uses when the application starts. */
final class LeaderOnlyAdvisor extends StaticMethodMatcherPointcut
    implements PointcutAdvisor, MethodInterceptor, Ordered, SmartInitializingSingleton {
  private final ConfigurableListableBeanFactory beans;
  private final Map<Method, Class<?>> found = new ConcurrentHashMap<>();

  LeaderOnlyAdvisor(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    setClassFilter(type -> AnnotationUtils.isCandidateClass(type, LeaderOnly.class));
  }

  @Override
  public org.springframework.aop.Pointcut getPointcut() {
    return this;
  }

  @Override
  public org.aopalliance.aop.Advice getAdvice() {
    return this;
  }

  /** Outside of guards and transactions, so that a retry claims no second run. */
  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 20;
  }

  @Override
  public boolean matches(Method method, Class<?> type) {
    Method specific = AopUtils.getMostSpecificMethod(method, type);
    boolean matches = AnnotatedElementUtils.hasAnnotation(specific, LeaderOnly.class);
    if (matches) {
      found.put(specific, type);
    }
    return matches;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Class<?> type = ClassUtils.getUserClass(Objects.requireNonNull(invocation.getThis()));
    OptionalLong token = beans.getBean(RaftNode.class).leadership().token();
    boolean runs =
        token.isPresent()
            && jobOf(AopUtils.getMostSpecificMethod(invocation.getMethod(), type), type)
                .claim(token.getAsLong(), beans.getBean(ReplicatedMap.class), Instant.now());
    return runs ? invocation.proceed() : null;
  }

  private ScheduledJob jobOf(Method method, Class<?> type) {
    Scheduled schedule = AnnotatedElementUtils.findMergedAnnotation(method, Scheduled.class);
    int modifiers = method.getModifiers();
    if (schedule == null
        || method.getReturnType() != void.class
        || !Modifier.isPublic(modifiers)
        || Modifier.isFinal(modifiers)) {
      throw new IllegalStateException(
          "@LeaderOnly needs a public void method that is not final and has one @Scheduled: "
              + method);
    } else if (beans.getBeanNamesForType(ReplicatedMap.class).length == 0) {
      throw new IllegalStateException(
          "@LeaderOnly needs ashlar.cluster with its default state machine: " + method);
    }
    EmbeddedValueResolver resolver = new EmbeddedValueResolver(beans);
    return ScheduledJob.of(
        type.getName() + "." + method.getName(),
        schedule,
        text -> String.valueOf(resolver.resolveStringValue(text)));
  }

  /** Spring stops matching at the first method of a class, so all others are looked at here. */
  @Override
  public void afterSingletonsInstantiated() {
    for (Class<?> type : Set.copyOf(found.values())) {
      ReflectionUtils.doWithMethods(
          type,
          method -> jobOf(method, type),
          method -> method.isAnnotationPresent(LeaderOnly.class));
    }
  }
}
