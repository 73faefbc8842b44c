package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.FailureKind;
import jakarta.persistence.EntityManager;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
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
public final class TransactionFence {
  private static final String SPRING = "org.springframework.";
  private static final boolean HAS_SPRING =
      tryRead(SPRING + "transaction.support.TransactionSynchronizationManager");
  private static final boolean HAS_JDBC = tryRead(SPRING + "jdbc.datasource.ConnectionHolder");
  private static final boolean HAS_JPA =
      tryRead("jakarta.persistence.EntityManager")
          && tryRead(SPRING + "orm.jpa.EntityManagerHolder");

  private static final TransactionFence NONE =
      new TransactionFence(Map.of(), () -> false, "", /* caller= */ null);

  /** The holders of the resources in the caller's transaction, by their keys. */
  private final Map<Object, Object> holders;

  /** After the caller's commit, there is no transaction left from which a write could escape. */
  private final BooleanSupplier isCommitted;

  private final String problem;
  private final @Nullable Thread caller;

  private TransactionFence(
      Map<Object, Object> holders,
      BooleanSupplier isCommitted,
      String problem,
      @Nullable Thread caller) {
    this.holders = holders;
    this.isCommitted = isCommitted;
    this.problem = problem;
    this.caller = caller;
  }

  /**
   * Returns the fence for the current thread's transaction.
   *
   * @param problem the message with which a use of the transaction's resources fails
   */
  public static TransactionFence ofCaller(String problem) {
    return HAS_SPRING ? Resources.capture(problem) : NONE;
  }

  /** Returns the fence for the later steps of the current thread's asynchronous call. */
  public static TransactionFence ofAsynchronousCaller() {
    return ofCaller(
        "a retry, a hedge, a fallback or a wait for a permit has moved this asynchronous call to another thread, outside the caller's transaction, so a rollback would not undo it. Make a blocking call, or begin the transaction inside the call instead of around it, or give the call its own with REQUIRES_NEW");
  }

  /** Returns a call that any thread can make, any number of times. */
  public <T extends @Nullable Object, X extends Exception> Call<T, X> around(Call<T, X> call) {
    if (holders.isEmpty()) {
      return call;
    }
    return () -> {
      Runnable lift = erect();
      try {
        return call.call();
      } finally {
        lift.run();
      }
    };
  }

  /** Runs a later step of the call behind this fence. */
  public <T extends @Nullable Object> T supply(Supplier<T> step) {
    Runnable lift = erect();
    try {
      return step.get();
    } finally {
      lift.run();
    }
  }

  /** Fences the current thread if that is needed, and returns the action that undoes it. */
  private Runnable erect() {
    boolean isNeeded =
        !holders.isEmpty() && !Thread.currentThread().equals(caller) && !isCommitted.getAsBoolean();
    return isNeeded ? Resources.bindFences(this) : () -> {};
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
    TransactionFence origin();

    /** Disables this fence, so that Spring can unbind it. */
    default void lift() {}
  }

  /** The resources that Spring has bound to a thread. */
  private static final class Resources {
    static {
      // A repetition would be refused again, and the refusal says nothing about the service.
      FailureKind.register(Violation.class, _ -> FailureKind.ABANDONED);
    }

    static TransactionFence capture(String problem) {
      Map<Object, Object> bound = TransactionSynchronizationManager.getResourceMap();
      if (bound.isEmpty()) {
        return NONE;
      }
      Map<Object, Object> holders = new HashMap<>();
      Set<BooleanSupplier> commits = new HashSet<>();
      bound.forEach((key, holder) -> {
        if (holder instanceof Fence outer) { // The caller runs under another guard.
          holders.put(key, holder);
          commits.add(outer.origin().isCommitted);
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
          holders.putAll(enlisted);
          boolean endTogether =
              isOnlyOne
                  && (enlisted.size() == 1
                      || enlisted.values().stream().allMatch(Resources::isOfADatabase));
          commits.add(endTogether ? Completion.ofCurrentTransaction() : () -> false);
        }
      }
      BooleanSupplier isCommitted = () -> commits.stream().allMatch(BooleanSupplier::getAsBoolean);
      return new TransactionFence(holders, isCommitted, problem, Thread.currentThread());
    }

    /** A JPA transaction binds both its entity manager and its connection. */
    private static boolean isOfADatabase(Object holder) {
      return (HAS_JDBC && JdbcFence.canReplace(holder)) || (HAS_JPA && JpaFence.canReplace(holder));
    }

    /** Spring still reports an active transaction to the callbacks that follow its end. */
    private static boolean mayRollBackWrites() {
      return !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
          && TransactionSynchronizationManager.isSynchronizationActive() // not in afterCompletion
          && !isAfterCommit();
    }

    /**
     * Only the stack shows this phase. A callback may also have begun a further transaction, which
     * has frames of its own or, if it was begun by hand, has suspended that callback's
     * registration.
     */
    private static boolean isAfterCommit() {
      return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
          .walk(frames ->
              frames
                  .gather(Gatherers.windowSliding(2))
                  .filter(calleeAndCaller -> beginsAPhase(calleeAndCaller.getLast()))
                  .findFirst())
          .filter(calleeAndCaller ->
              calleeAndCaller.getLast().getMethodName().equals("invokeAfterCommit")
                  && isRegistered(calleeAndCaller.getFirst().getDeclaringClass()))
          .isPresent();
    }

    private static boolean beginsAPhase(StackFrame frame) {
      return frame.getClassName().startsWith(SPRING + "transaction.")
          && Set.of("invokeAfterCommit", "execute", "invokeWithinTransaction")
              .contains(frame.getMethodName());
    }

    private static boolean isRegistered(Class<?> callback) {
      return TransactionSynchronizationManager.getSynchronizations().stream()
          .anyMatch(callback::isInstance);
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
    private static Fence fenceFor(Object holder, TransactionFence origin) {
      if (HAS_JDBC && JdbcFence.canReplace(holder)) {
        return new JdbcFence(origin);
      } else if (HAS_JPA && JpaFence.canReplace(holder)) {
        return new JpaFence(origin);
      }
      return new AnyFence(origin);
    }

    /** A thread that completes a future may be in a transaction of its own, which stays bound. */
    static Runnable bindFences(TransactionFence origin) {
      Map<Object, Fence> fences = new HashMap<>();
      origin.holders.forEach((key, holder) -> fences.put(key, fenceFor(holder, origin)));
      fences.keySet().removeAll(TransactionSynchronizationManager.getResourceMap().keySet());
      fences.forEach(TransactionSynchronizationManager::bindResource);
      return () ->
          fences.forEach((key, fence) -> {
            fence.lift();
            TransactionSynchronizationManager.unbindResourceIfPossible(key);
          });
    }
  }

  private static final class Violation extends IllegalTransactionStateException {
    private static final long serialVersionUID = 1L;

    Violation(TransactionFence origin) {
      super(origin.problem);
    }
  }

  /** Records the commit of a transaction, so that other threads can see it. */
  private static final class Completion implements TransactionSynchronization, BooleanSupplier {
    private volatile boolean isCommitted;
    private boolean isPartlyRolledBack;

    /** Registers only one for each transaction, however many calls that makes. */
    static BooleanSupplier ofCurrentTransaction() {
      for (Object registered : TransactionSynchronizationManager.getSynchronizations()) {
        if (registered instanceof Completion completion) {
          return completion;
        }
      }
      Completion completion = new Completion();
      TransactionSynchronizationManager.registerSynchronization(completion);
      return completion;
    }

    /** Comes before the application's callbacks, which may wait for the call. */
    @Override
    public int getOrder() {
      return Integer.MIN_VALUE;
    }

    @Override
    public void savepointRollback(Object savepoint) {
      isPartlyRolledBack = true;
    }

    @Override
    public void afterCommit() {
      isCommitted = !isPartlyRolledBack;
    }

    @Override
    public boolean getAsBoolean() {
      return isCommitted;
    }
  }

  private static final class JdbcFence extends ConnectionHolder implements Fence {
    private final TransactionFence origin;

    JdbcFence(TransactionFence origin) {
      super(() -> {
        throw new Violation(origin);
      });
      this.origin = origin;
      setTransactionActive(true);
    }

    @Override
    public TransactionFence origin() {
      return origin;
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
    private final TransactionFence origin;

    JpaFence(TransactionFence origin) {
      super(failingEntityManager(origin));
      this.origin = origin;
      setTransactionActive(true);
      setSynchronizedWithTransaction(true);
    }

    @Override
    public TransactionFence origin() {
      return origin;
    }

    static boolean canReplace(Object holder) {
      return holder instanceof JpaFence || holder.getClass() == EntityManagerHolder.class;
    }

    static boolean isInTransaction(Object holder) {
      return ((EntityManagerHolder) holder).getEntityManager().isJoinedToTransaction();
    }

    /** Returns an entity manager that Spring can log, but that cannot be used. */
    private static EntityManager failingEntityManager(TransactionFence origin) {
      String description = "the fence of another thread's transaction";
      return (EntityManager)
          Proxy.newProxyInstance(
              EntityManager.class.getClassLoader(),
              new Class<?>[] {EntityManager.class},
              (_, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                  return method.invoke(description, arguments);
                }
                throw new Violation(origin);
              });
    }
  }

  /**
   * Fences a resource of any other kind, such as a Kafka producer. Spring asks a holder whether it
   * is void at each lookup, so this fence also stops a transaction of the call's own.
   */
  private static final class AnyFence extends ResourceHolderSupport implements Fence {
    private final TransactionFence origin;
    private boolean isLifted;

    AnyFence(TransactionFence origin) {
      this.origin = origin;
    }

    @Override
    public TransactionFence origin() {
      return origin;
    }

    @Override
    public void lift() {
      isLifted = true;
    }

    @Override
    public boolean isVoid() {
      if (!isLifted) {
        throw new Violation(origin);
      }
      return true;
    }
  }
}
