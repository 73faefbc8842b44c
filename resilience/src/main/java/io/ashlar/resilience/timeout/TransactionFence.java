package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Call;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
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
    /** Disables this fence, so that Spring can unbind it. */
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
      Map<Object, Fence> fences = new HashMap<>();
      bound.forEach((key, holder) -> {
        if (holder instanceof Fence) { // The caller runs under another time limiter.
          fences.put(key, fenceFor(holder, limiter));
        }
      });
      if (TransactionSynchronizationManager.isActualTransactionActive()) {
        Map<Object, Object> enlisted = new HashMap<>(bound);
        enlisted.values().removeIf(holder -> !isInTransaction(holder));
        // Spring describes only the innermost transaction. Two holders of one kind reveal that
        // there is another one, of a second transaction manager.
        boolean isOnlyOne =
            enlisted.values().stream().map(Object::getClass).distinct().count() == enlisted.size();
        if (!isOnlyOne || mayRollBackWrites()) {
          enlisted.forEach((key, holder) -> fences.put(key, fenceFor(holder, limiter)));
        }
      }
      Thread caller = Thread.currentThread();
      return () -> Thread.currentThread().equals(caller) ? call.call() : callBehind(fences, call);
    }

    /** Spring still reports an active transaction to the callbacks that follow its end. */
    private static boolean mayRollBackWrites() {
      return !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
          && TransactionSynchronizationManager.isSynchronizationActive() // not in afterCompletion
          && !isAfterCommit();
    }

    /**
     * Only the stack shows this phase. A callback may also have begun a further transaction, which
     * is recognized if it has used {@code @Transactional} or a {@code TransactionTemplate}.
     */
    private static boolean isAfterCommit() {
      return StackWalker.getInstance()
          .walk(frames ->
              frames
                  .filter(frame -> frame.getClassName().startsWith(SPRING + "transaction."))
                  .map(StackWalker.StackFrame::getMethodName)
                  .filter(
                      Set.of("invokeAfterCommit", "execute", "invokeWithinTransaction")::contains)
                  .findFirst())
          .filter("invokeAfterCommit"::equals)
          .isPresent();
    }

    /**
     * Spring also binds resources that are only used during a transaction, and are no part of it.
     */
    private static boolean isInTransaction(Object holder) {
      if (holder instanceof Fence) {
        return false;
      } else if (HAS_JDBC && JdbcFence.canReplace(holder)) {
        return JdbcFence.isInTransaction(holder);
      } else if (HAS_JPA && JpaFence.canReplace(holder)) {
        return JpaFence.isInTransaction(holder);
      }
      return holder instanceof ResourceHolder;
    }

    /**
     * Each fence has its own return statement. For a conditional expression, the verifier would
     * load both classes to check their common superclass, and fail if one's library is absent.
     */
    private static Fence fenceFor(Object holder, String limiter) {
      if (HAS_JDBC && JdbcFence.canReplace(holder)) {
        return new JdbcFence(limiter);
      } else if (HAS_JPA && JpaFence.canReplace(holder)) {
        return new JpaFence(limiter);
      }
      return new AnyFence(limiter);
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
              + " makes this call in another thread, outside the caller's transaction, so a rollback would not undo it. Build the limiter with inCallerThread(), or begin the transaction inside the call instead of around it, or give the call its own with REQUIRES_NEW");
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

    static boolean isInTransaction(Object holder) {
      ConnectionHolder connection = (ConnectionHolder) holder;
      try {
        return connection.getConnectionHandle() != null
            && !connection.getConnection().getAutoCommit();
      } catch (SQLException broken) {
        return true;
      }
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

    static boolean isInTransaction(Object holder) {
      return ((EntityManagerHolder) holder).getEntityManager().isJoinedToTransaction();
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
