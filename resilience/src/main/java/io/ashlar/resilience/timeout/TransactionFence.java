package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Call;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a call in another thread from using the resources of its caller's Spring transaction.
 *
 * <p>Spring binds a transaction's connections to its thread. Another thread would get connections
 * of its own and commit independently, so its writes would survive the caller's rollback. Sharing
 * the connections is no solution, because the call may still be running after its timeout.
 *
 * <p>The other thread therefore gets a fence in place of each resource. To Spring, a fence looks
 * like a transaction in progress. Code that joins that transaction fails when it asks for the
 * connection, and code that suspends it for a transaction of its own works as usual.
 *
 * <p>Spring is optional, so only the nested classes refer to it. Each is loaded only if the part of
 * Spring that it needs is present.
 */
final class TransactionFence {
  private static final String SPRING = "org.springframework.";
  private static final boolean HAS_SPRING =
      tryRead(SPRING + "transaction.support.TransactionSynchronizationManager");
  private static final boolean HAS_JDBC = tryRead(SPRING + "jdbc.datasource.ConnectionHolder");
  private static final boolean HAS_JPA =
      tryRead("jakarta.persistence.EntityManager")
          && tryRead(SPRING + "orm.jpa.EntityManagerHolder");

  private TransactionFence() {}

  /** Prepares a call of the current thread, which the named limiter makes in another thread. */
  static <T extends @Nullable Object, X extends Exception> Call<T, X> around(
      Call<T, X> call, String limiter) {
    return HAS_SPRING ? Resources.fence(call, limiter) : call;
  }

  private static boolean tryRead(String className) {
    try {
      Class<?> type = Class.forName(className, false, TransactionFence.class.getClassLoader());
      // The library may be on the class path while this module is on the module path.
      TransactionFence.class.getModule().addReads(type.getModule());
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  /** Stands in for a resource of the caller's transaction. */
  private interface Fence {
    /** Lets Spring unbind this fence. */
    default void lift() {}
  }

  /** The resources that Spring has bound to a thread. */
  private static final class Resources {
    static <T extends @Nullable Object, X extends Exception> Call<T, X> fence(
        Call<T, X> call, String limiter) {
      Map<Object, Object> bound = TransactionSynchronizationManager.getResourceMap();
      if (bound.isEmpty()) {
        return call;
      }
      boolean mayWrite =
          TransactionSynchronizationManager.isActualTransactionActive()
              && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
      Map<Object, Fence> fences = new HashMap<>();
      bound.forEach((key, holder) -> {
        // The caller has fences itself if it runs under another time limiter.
        if (holder instanceof Fence || (mayWrite && holder instanceof ResourceHolder)) {
          fences.put(key, fenceFor(holder, limiter));
        }
      });
      Thread caller = Thread.currentThread();
      return () -> Thread.currentThread().equals(caller) ? call.call() : callBehind(fences, call);
    }

    private static Fence fenceFor(Object holder, String limiter) {
      if (HAS_JDBC && JdbcFence.canReplace(holder)) {
        return new JdbcFence(limiter);
      }
      return HAS_JPA && JpaFence.canReplace(holder) ? new JpaFence(limiter) : new AnyFence(limiter);
    }

    private static <T extends @Nullable Object, X extends Exception> T callBehind(
        Map<Object, Fence> fences, Call<T, X> call) throws X, InterruptedException {
      fences.forEach(TransactionSynchronizationManager::bindResource);
      try {
        return call.call();
      } finally {
        fences.forEach((key, fence) -> {
          fence.lift();
          TransactionSynchronizationManager.unbindResourceIfPossible(key);
        });
      }
    }

    static RuntimeException violation(String limiter) {
      return new IllegalTransactionStateException(
          "time limiter "
              + limiter
              + " makes this call in another thread, outside the caller's transaction, so a rollback would not undo it. Build the limiter with inCallerThread(), or begin the transaction inside the call");
    }
  }

  private static final class JdbcFence extends ConnectionHolder implements Fence {
    JdbcFence(String limiter) {
      super(() -> {
        throw Resources.violation(limiter);
      });
      setTransactionActive(true);
    }

    static boolean canReplace(Object holder) {
      return holder instanceof JdbcFence || holder.getClass() == ConnectionHolder.class;
    }
  }

  private static final class JpaFence extends EntityManagerHolder implements Fence {
    JpaFence(String limiter) {
      super(failingEntityManager(limiter));
      setTransactionActive(true);
      setSynchronizedWithTransaction(true);
    }

    static boolean canReplace(Object holder) {
      return holder instanceof JpaFence || holder.getClass() == EntityManagerHolder.class;
    }

    /** Returns an entity manager that Spring can log, but that cannot be used. */
    private static EntityManager failingEntityManager(String limiter) {
      String description = "the fence of time limiter " + limiter;
      return (EntityManager)
          Proxy.newProxyInstance(
              EntityManager.class.getClassLoader(),
              new Class<?>[] {EntityManager.class},
              (_, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                  return method.invoke(description, arguments);
                }
                throw Resources.violation(limiter);
              });
    }
  }

  /**
   * Fences a resource of any other kind, such as a Kafka producer. Spring asks a holder whether it
   * is void at each lookup, so this fence also stops a transaction of the call's own.
   */
  private static final class AnyFence extends ResourceHolderSupport implements Fence {
    private final String limiter;
    private boolean isLifted;

    AnyFence(String limiter) {
      this.limiter = limiter;
    }

    @Override
    public void lift() {
      isLifted = true;
    }

    @Override
    public boolean isVoid() {
      if (!isLifted) {
        throw Resources.violation(limiter);
      }
      return true;
    }
  }
}
