package io.ashlar.spring.guard;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps a guard from repeating a method during which a transaction has committed. Such a method can
 * still fail: Spring commits after a checked exception, a cache eviction follows the commit, and a
 * future completes later. Further attempts then get the first outcome instead of running the method
 * again.
 *
 * <p>The same applies to writes that may commit later: those in the caller's transaction, and those
 * of an {@code @Async} method. It also applies to a commit that has failed with an unknown outcome.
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

  private static final int MAX_CAUSES = 16;

  /** The SQL state "statement completion unknown", which Spring translates to a lock conflict. */
  private static final String COMPLETION_UNKNOWN = "40003";

  /** One attempt of a guarded call. */
  interface Attempt {
    Object run() throws Throwable;
  }

  /** Whether a commit has begun during the running attempt. */
  private volatile boolean hasBegunCommit;

  private volatile boolean mayCommitLater;
  private volatile boolean hasCommitted;
  private volatile Object result;
  private volatile Throwable failure;

  /** The guarded call around the running attempt, or null. */
  private volatile CommitOnce outer;

  static boolean isTransactional(Method method, Class<?> owner) {
    return HAS_TRANSACTIONS
        && Stream.<AnnotatedElement>of(method, owner)
            .map(element ->
                MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY))
            .anyMatch(found ->
                found.isPresent("org.springframework.transaction.annotation.Transactional")
                    || found.isPresent("jakarta.transaction.Transactional"));
  }

  static boolean hasManager(ListableBeanFactory beans) {
    return HAS_TRANSACTIONS && hasBean(beans, TransactionManager.class);
  }

  static boolean hasReactiveManager(ListableBeanFactory beans) {
    return HAS_TRANSACTIONS && hasBean(beans, ReactiveTransactionManager.class);
  }

  private static boolean hasBean(ListableBeanFactory beans, Class<?> type) {
    return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
  }

  static boolean isInWritingTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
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

  /**
   * Runs an attempt, or repeats the previous outcome. The log message calls it by the given name.
   */
  @SuppressWarnings("unchecked") // rethrows whatever the attempt throws
  <X extends Throwable> Object proceed(Object name, Attempt attempt) throws X {
    if (hasCommitted || mayCommitLater) {
      LoggerFactory.getLogger(CommitOnce.class)
          .warn(
              "{} is not retried, because its writes could be applied twice. If that is harmless, set idempotent = true in its @Guarded, or use Guards.idempotent()",
              name);
    } else {
      // The caller's transaction would keep the writes of every attempt.
      mayCommitLater = isInWritingTransaction();
      outer = CURRENT.get();
      CURRENT.set(this);
      try {
        result = attempt.run();
        failure = null;
      } catch (Throwable e) {
        failure = e;
      } finally {
        CURRENT.set(outer);
      }
      if (hasBegunCommit && !isRejectedByDatabase(failure)) {
        hasCommitted = true;
      }
      hasBegunCommit = false;
    }
    if (failure != null) {
      throw (X) failure;
    }
    return result;
  }

  /** Only these failures prove that a commit was rolled back. A lost connection does not. */
  private static boolean isRejectedByDatabase(@Nullable Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    return causes.stream()
            .anyMatch(cause ->
                cause instanceof ConcurrencyFailureException
                    || cause instanceof DataIntegrityViolationException)
        && causes.stream()
            .noneMatch(cause ->
                cause instanceof SQLException sql && COMPLETION_UNKNOWN.equals(sql.getSQLState()));
  }

  /** Listens to every transaction manager. Loaded only if Spring's transactions are present. */
  static final class Listener
      implements BeanPostProcessor, SmartInitializingSingleton, TransactionExecutionListener {
    private final ConfigurableListableBeanFactory beans;

    private volatile boolean hasManager;

    Listener(ConfigurableListableBeanFactory beans) {
      this.beans = beans;
      // A lazy manager may be created only after the first call of an @Async method.
      hasManager = CommitOnce.hasManager(beans);
    }

    /**
     * Finds the beans that this post-processor has missed: early ones, and those of parent
     * contexts.
     */
    @Override
    public void afterSingletonsInstantiated() {
      for (String name : beans.getSingletonNames()) {
        postProcessBeforeInitialization(beans.getSingleton(name), name);
      }
      BeanFactory ancestor = beans.getParentBeanFactory();
      while (ancestor instanceof ConfigurableListableBeanFactory parent) {
        for (String name : parent.getSingletonNames()) {
          postProcessBeforeInitialization(parent.getSingleton(name), name);
          postProcessAfterInitialization(parent.getSingleton(name), name);
        }
        ancestor = parent.getParentBeanFactory();
      }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      if (bean instanceof ConfigurableTransactionManager manager) {
        hasManager = true;
        List<TransactionExecutionListener> listeners =
            new ArrayList<>(manager.getTransactionExecutionListeners());
        // Spring Boot adds all listener beans to the managers that it configures.
        if (listeners.stream().noneMatch(Listener.class::isInstance)) {
          listeners.add(this);
          manager.setTransactionExecutionListeners(listeners);
        }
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

    /** Spring reports most failed commits as rollbacks, although they may have succeeded. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (!transaction.isReadOnly()) {
        for (CommitOnce call = CURRENT.get(); call != null; call = call.outer) {
          // The attempt has continued after an earlier commit, whose outcome is therefore hidden.
          if (call.hasBegunCommit) {
            call.hasCommitted = true;
          }
          call.hasBegunCommit = true;
        }
      }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      if (!transaction.isReadOnly()) {
        for (CommitOnce call = CURRENT.get(); call != null; call = call.outer) {
          call.hasCommitted = true;
        }
      }
    }
  }
}
