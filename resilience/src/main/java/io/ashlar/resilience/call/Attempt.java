package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a call that a guard may stop: a time limiter when its limit expires, a hedge when
 * another attempt was faster.
 *
 * <p>A stopped call ends with an exception of its own, or even with a result. So the guards inside
 * cannot tell from the end of the call why it ended. They consult the attempt instead. The outcome
 * is {@link Outcome#TIMEOUT} if a time limit stopped it, and {@link Outcome#NONE} if a hedge or the
 * caller's own deadline did.
 *
 * <p>The attempt is bound to the thread that makes the call. While no stopped call is running
 * anywhere, guards only read one counter.
 */
public final class Attempt {
  private static final ThreadLocal<@Nullable Attempt> CURRENT = new ThreadLocal<>();

  /** Attempts that were stopped and have not ended. */
  private static final AtomicInteger STOPPED = new AtomicInteger();

  private final @Nullable Attempt outer;

  private enum Phase {
    RUNNING,
    STOPPED,
    ENDED
  }

  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RUNNING);

  /** Why the attempt was stopped. Written once, by the guard that stops it. */
  private volatile @Nullable Outcome stopped;

  /** The time limit of the attempt, if it has one. Written before the call begins. */
  private @Nullable Deadline limit;

  private @Nullable Supplier<ResilienceException> expiry;

  /** The thread that is interrupted when the attempt is stopped. Written before the call begins. */
  private @Nullable Thread thread;

  /** Queues in which the call waits for a permit. Changed by the guards inside. */
  private final AtomicInteger waiting = new AtomicInteger();

  private final Set<Runnable> timeoutListeners = ConcurrentHashMap.newKeySet();

  /** The guards that have counted the expiry of this attempt. */
  private final Set<Object> judges = ConcurrentHashMap.newKeySet();

  /** Creates an attempt within the one of the current thread. */
  public Attempt() {
    this.outer = CURRENT.get();
  }

  /** Sets the deadline that this attempt enforces, and what its caller gets when it passes. */
  public void setLimit(Deadline limit, Supplier<ResilienceException> expiry) {
    this.limit = limit;
    this.expiry = expiry;
  }

  /** Sets the thread that is interrupted after the attempt was stopped, and before it ends. */
  public void setThread(Thread thread) {
    this.thread = thread;
  }

  /** Returns what the caller gets when the limit of this attempt expires. */
  public Supplier<ResilienceException> expiry() {
    return Objects.requireNonNull(expiry, "the attempt has no limit");
  }

  /**
   * Returns what the caller gets if a deadline passes during a call: the exception of the time
   * limiter that has set the deadline, even if another guard notices it first, and otherwise that
   * the call is abandoned.
   */
  public static Supplier<ResilienceException> expiry(@Nullable Deadline deadline) {
    for (Attempt each = CURRENT.get(); each != null; each = each.outer) {
      if (each.limit == deadline && each.expiry != null) {
        return each.expiry;
      }
    }
    return () -> new CallAbandonedException("the deadline passed during the call", null);
  }

  /** Returns the attempt of the current thread. */
  public static @Nullable Attempt current() {
    return CURRENT.get();
  }

  /** Makes a call as a part of this attempt. */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call)
      throws X, InterruptedException {
    return with(this, call);
  }

  /** Makes a call as a part of an attempt, or of none. */
  static <T extends @Nullable Object, X extends Exception> T with(
      @Nullable Attempt attempt, Call<T, X> call) throws X, InterruptedException {
    Attempt before = CURRENT.get();
    set(attempt);
    try {
      return call.call();
    } finally {
      set(before);
    }
  }

  private static void set(@Nullable Attempt attempt) {
    if (attempt == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(attempt);
    }
  }

  /** Marks the attempt as stopped. */
  public void stop(Outcome outcome) {
    stopped = outcome;
    STOPPED.incrementAndGet();
    if (!phase.compareAndSet(Phase.RUNNING, Phase.STOPPED)) {
      STOPPED.decrementAndGet();
    }
    if (outcome == Outcome.TIMEOUT) {
      timeoutListeners.forEach(Runnable::run);
    }
  }

  /**
   * Runs an action, perhaps more than once, when a time limit stops this attempt or one around it.
   */
  void onTimeout(Runnable action) {
    for (Attempt each = this; each != null; each = each.outer) {
      each.timeoutListeners.add(action);
      if (each.stopped == Outcome.TIMEOUT) {
        action.run();
        removeTimeoutListener(action);
        return;
      }
    }
  }

  void removeTimeoutListener(Runnable action) {
    for (Attempt each = this; each != null; each = each.outer) {
      each.timeoutListeners.remove(action);
    }
  }

  /**
   * Returns whether a guard may count a timeout within this attempt. It may count the expiry of an
   * enclosing time limit only once, however many calls that ends.
   */
  public boolean claimTimeout(Object guard) {
    Attempt expired = null;
    for (Attempt each = this; each != null; each = each.outer) {
      if (each.stopped == Outcome.TIMEOUT || (each.limit != null && each.limit.hasPassed())) {
        expired = each;
      }
    }
    return expired == null || expired.judges.add(guard);
  }

  /** Reports that the attempt has ended, whether it was stopped or not. */
  public void end() {
    if (phase.getAndSet(Phase.ENDED) == Phase.STOPPED) {
      STOPPED.decrementAndGet();
    }
  }

  /**
   * Records that the current thread's call is waiting for a permit, until {@link #stopWaiting} is
   * called.
   */
  public static @Nullable Attempt startWaiting() {
    Attempt attempt = CURRENT.get();
    if (attempt != null) {
      attempt.waiting.incrementAndGet();
    }
    return attempt;
  }

  /** Notes that a call no longer waits for a permit. */
  public static void stopWaiting(@Nullable Attempt attempt) {
    if (attempt != null) {
      attempt.waiting.decrementAndGet();
    }
  }

  /** Returns whether a guard inside still waits for a permit. */
  public boolean isWaiting() {
    return waiting.get() > 0;
  }

  /** Returns whether the attempt of the current thread was stopped. */
  public static boolean isStopped() {
    if (STOPPED.get() > 0) {
      for (Attempt each = CURRENT.get(); each != null; each = each.outer) {
        if (each.stopped != null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether the current thread is interrupted because an attempt was stopped. */
  public static boolean isThreadStopped() {
    for (Attempt each = CURRENT.get(); each != null; each = each.outer) {
      if (each.stopped != null && each.thread == Thread.currentThread()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the outcome of a call that has ended in the current thread. */
  public static Outcome outcome(@Nullable Throwable failure) {
    return outcome(STOPPED.get() == 0 ? null : CURRENT.get(), failure);
  }

  /** Returns the outcome of a call that was a part of an attempt. */
  public static Outcome outcome(@Nullable Attempt attempt, @Nullable Throwable failure) {
    for (Attempt each = attempt; each != null; each = each.outer) {
      Outcome known = each.stopped;
      if (known != null) {
        return known;
      }
    }
    return failure == null ? Outcome.SUCCESS : Outcome.of(failure);
  }
}
