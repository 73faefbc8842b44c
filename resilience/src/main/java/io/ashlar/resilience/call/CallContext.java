package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The state that guards share about the call that the current thread is making. This is their only
 * thread-local state. Immutable.
 *
 * <p>A {@link Deadline} applies to all work that begins under it. The limit of an {@link Attempt}
 * applies only while that attempt runs, because asynchronous work may outlive it. So a blocking
 * wait is planned with {@link #earliest}, and an asynchronous wait with {@link #deadline}.
 *
 * @param deadline the earliest deadline that was set with {@link Deadline#call} or {@link
 *     Deadline#callAsync}
 * @param attempt the innermost time-limited attempt
 * @param tried the endpoints that the attempts of an enclosing retry or hedge have used
 * @param queueTime measures the waits under the innermost deadline of a pipeline
 */
public record CallContext(
    @Nullable Deadline deadline,
    @Nullable Attempt attempt,
    @Nullable TriedEndpoints tried,
    @Nullable QueueTime queueTime) {
  private static final CallContext EMPTY = new CallContext(null, null, null, null);

  /** Null between calls, so that a pooled thread keeps no class loader alive. */
  private static final ThreadLocal<@Nullable CallContext> CURRENT = new ThreadLocal<>();

  /** Returns the context of the current thread. */
  public static CallContext current() {
    CallContext context = CURRENT.get();
    return context == null ? EMPTY : context;
  }

  /**
   * Makes this the context of the current thread, and returns the argument for {@link #restore}.
   */
  public @Nullable CallContext enter() {
    CallContext before = CURRENT.get();
    CURRENT.set(this);
    return before;
  }

  /** Undoes {@link #enter}. */
  public static void restore(@Nullable CallContext before) {
    CURRENT.set(before);
  }

  /** Makes a call in this context. */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    CallContext before = enter();
    try {
      return call.call();
    } catch (InterruptedException e) {
      throw Calls.interrupted(e);
    } finally {
      restore(before);
    }
  }

  /** Starts an asynchronous call in this context. Every exception fails the stage. */
  public <T extends @Nullable Object> CompletionStage<T> begin(
      Call<? extends CompletionStage<T>, ?> call) {
    CallContext before = enter();
    try {
      return Calls.begin(call);
    } finally {
      restore(before);
    }
  }

  /** Returns this context with another deadline, unless its own is earlier. */
  public CallContext with(Deadline other) {
    return new CallContext(other.orEarlier(deadline), attempt, tried, queueTime);
  }

  /** Returns this context within an attempt. */
  public CallContext with(Attempt inner) {
    return new CallContext(deadline, inner, tried, queueTime);
  }

  /** Returns this context with its waits measured for one more pipeline. */
  public CallContext with(QueueTime inner) {
    return new CallContext(deadline, attempt, tried, inner);
  }

  /** Returns this context for the first attempt of a retry or a hedge. */
  public CallContext trackingEndpoints() {
    return new CallContext(deadline, attempt, new TriedEndpoints(tried), queueTime);
  }

  /** Returns the context of the attempt after this one, which avoids the endpoints used so far. */
  public CallContext forNextAttempt() {
    return new CallContext(deadline, attempt, Objects.requireNonNull(tried).next(), queueTime);
  }

  /** Returns the context of a hedge's next attempt, which runs beside this one. */
  public CallContext forExtraAttempt() {
    return new CallContext(deadline, attempt, Objects.requireNonNull(tried).extra(), queueTime);
  }

  /** Returns whether a deadline or a time limit may apply. Does not read a clock. */
  public boolean isTimed() {
    return deadline != null || attempt != null;
  }

  /** Returns the earliest of the deadline and the limits of the attempts that have not ended. */
  public @Nullable Deadline earliest() {
    Deadline earliest = deadline;
    for (Attempt each = attempt; each != null; each = each.outer()) {
      if (!each.hasEnded()) {
        earliest = each.limit().orEarlier(earliest);
      }
    }
    return earliest;
  }

  /**
   * Returns whether the deadline has passed, or the caller of an enclosing attempt has given up.
   */
  public boolean hasExpired() {
    for (Attempt each = attempt; each != null; each = each.outer()) {
      if (each.hasExpired()) {
        return true;
      }
    }
    return deadline != null && deadline.hasPassed();
  }

  /** Returns whether an enclosing time limiter has given up. Deadlines do not count. */
  public boolean hasTimedOut() {
    for (Attempt each = attempt; each != null; each = each.outer()) {
      if (each.hasExpired() && each.stopsItsCall()) {
        return true;
      }
    }
    return false;
  }

  /** Returns {@code maxWaitNanos}, capped at the time until the deadline. */
  public long asyncWaitNanos(long maxWaitNanos) {
    return deadline == null
        ? maxWaitNanos
        : Math.max(0, Math.min(maxWaitNanos, deadline.leftNanos()));
  }

  /** Records that a call begins to wait for a permit, which also counts as queue time. */
  public void beginWait() {
    addWaiting(1);
  }

  /** Undoes {@link #beginWait}. */
  public void endWait() {
    addWaiting(-1);
  }

  /** Records that a call enters one of its caller's queues, for example to wait for a thread. */
  public void enterQueue() {
    addQueued(1);
  }

  /** Undoes {@link #enterQueue}. */
  public void leaveQueue() {
    addQueued(-1);
  }

  private void addWaiting(int change) {
    for (Attempt each = attempt; each != null; each = each.outer()) {
      each.addWaiting(change);
    }
    addQueued(change);
  }

  private void addQueued(int change) {
    for (QueueTime each = queueTime; each != null; each = each.outer()) {
      each.addWaiting(change);
    }
  }
}
