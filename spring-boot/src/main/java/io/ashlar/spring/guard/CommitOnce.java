package io.ashlar.spring.guard;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps a guard from repeating a method during which a transaction has committed. Such a method can
 * still fail: Spring commits after a checked exception, a cache eviction follows the commit, and a
 * future completes later. Further attempts then get the first outcome instead of running the method
 * again.
 *
 * <p>The same applies to writes that may commit later: those in the caller's transaction, and those
 * of an {@code @Async} method.
 *
 * <p>An instance serves the attempts of one call.
 */
@SuppressWarnings("NullAway") // methods may return null
final class CommitOnce {
  static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager", CommitOnce.class.getClassLoader());

  private static final ThreadLocal<CommitOnce> CURRENT = new ThreadLocal<>();
  private static final String ATTRIBUTE = CommitOnce.class.getName();

  private volatile boolean mayCommitLater;
  private volatile boolean hasCommitted;
  private volatile Object result;
  private volatile Throwable failure;

  /** The guarded call around the running attempt, or null. */
  private volatile CommitOnce outer;

  private CommitOnce() {}

  static boolean isTransactional(Method method, Class<?> owner) {
    return HAS_TRANSACTIONS
        && Stream.<AnnotatedElement>of(method, owner)
            .map(element ->
                MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY))
            .anyMatch(found ->
                found.isPresent("org.springframework.transaction.annotation.Transactional")
                    || found.isPresent("jakarta.transaction.Transactional"));
  }

  static boolean hasReactiveManager(BeanFactory beans) {
    return HAS_TRANSACTIONS
        && beans instanceof ListableBeanFactory listable
        && listable.getBeanNamesForType(ReactiveTransactionManager.class, true, false).length > 0;
  }

  static CommitOnce of(ProxyMethodInvocation invocation) {
    if (invocation.getUserAttribute(ATTRIBUTE) == null) {
      invocation.setUserAttribute(ATTRIBUTE, new CommitOnce());
    }
    return (CommitOnce) invocation.getUserAttribute(ATTRIBUTE);
  }

  boolean hasCommitted() {
    return hasCommitted;
  }

  Object proceed(ProxyMethodInvocation invocation) throws Throwable {
    if (hasCommitted || mayCommitLater) {
      LoggerFactory.getLogger(CommitOnce.class)
          .warn(
              "{} is not retried, because its writes could be applied twice. If that is harmless, set idempotent = true in its @Guarded",
              invocation.getMethod());
    } else {
      // The caller's transaction would keep the writes of every attempt.
      mayCommitLater =
          TransactionSynchronizationManager.isActualTransactionActive()
              && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
      outer = CURRENT.get();
      CURRENT.set(this);
      try {
        result = invocation.invocableClone().proceed();
        failure = null;
      } catch (Throwable e) {
        failure = e;
      } finally {
        CURRENT.set(outer);
      }
    }
    if (failure != null) {
      throw failure;
    }
    return result;
  }

  /** Listens to every transaction manager. Loaded only if Spring's transactions are present. */
  static final class Listener
      implements BeanPostProcessor, SmartInitializingSingleton, TransactionExecutionListener {
    private final ConfigurableListableBeanFactory beans;

    private volatile boolean hasManager;

    Listener(ConfigurableListableBeanFactory beans) {
      this.beans = beans;
    }

    /** Finds the managers that were created before this post-processor was registered. */
    @Override
    public void afterSingletonsInstantiated() {
      for (String name : beans.getSingletonNames()) {
        postProcessBeforeInitialization(beans.getSingleton(name), name);
      }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      if (bean instanceof ConfigurableTransactionManager manager
          && !manager.getTransactionExecutionListeners().contains(this)) {
        List<TransactionExecutionListener> listeners =
            new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(this);
        hasManager = true;
        manager.setTransactionExecutionListeners(listeners);
      }
      return bean;
    }

    /** Intercepts {@code @Async} methods while they are still in their caller's thread. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof Advised proxy && !proxy.isFrozen()) {
        for (Advisor advisor : proxy.getAdvisors()) {
          if (advisor instanceof AsyncAnnotationAdvisor async) {
            MethodInterceptor noteHandOff =
                invocation -> {
                  for (CommitOnce call = CURRENT.get();
                      hasManager && call != null;
                      call = call.outer) {
                    call.mayCommitLater = true;
                  }
                  return invocation.proceed();
                };
            proxy.addAdvisor(0, new DefaultPointcutAdvisor(async.getPointcut(), noteHandOff));
          }
        }
      }
      return bean;
    }

    /**
     * A commit that has lost a conflict is safe to retry. After other failures its outcome is
     * unknown.
     */
    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      if (!transaction.isReadOnly() && !(failure instanceof ConcurrencyFailureException)) {
        for (CommitOnce call = CURRENT.get(); call != null; call = call.outer) {
          call.hasCommitted = true;
        }
      }
    }
  }
}
