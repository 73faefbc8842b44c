package io.ashlar.rpc.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.call.CallLocals;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The context that a running handler passes on to its outgoing calls. They inherit its deadline and
 * criticality, and are cancelled with it.
 */
public abstract class CallScope extends DeadlineWheel.Timer implements IncomingCall {
  private static final ThreadLocal<@Nullable CallScope> CURRENT = CallLocals.create();
  private static final Logger LOG = LoggerFactory.getLogger(CallScope.class);

  private volatile boolean isAbandoned;

  @GuardedBy("this")
  private @Nullable PendingWork<Child> children;

  /** A call that a handler has made. */
  public interface Child {
    /** Returns whether the call has a result or a failure. */
    boolean hasEnded();

    /** Ends the call because its caller no longer waits. Called by any thread. */
    void abandon(Failure failure);
  }

  /** Creates a scope that no thread has entered. */
  protected CallScope() {}

  /** Returns the handler that the current thread runs, or null. */
  public static @Nullable CallScope current() {
    return CURRENT.get();
  }

  /** Makes this the scope of the current thread, and returns the argument of {@link #leave}. */
  protected final @Nullable CallScope enter() {
    CallScope outer = CURRENT.get();
    CURRENT.set(this);
    return outer;
  }

  /** Restores the previous scope of the current thread. */
  protected static void leave(@Nullable CallScope outer) {
    CURRENT.set(outer); // not removed: the next call would create an entry again
  }

  /** Returns the given metadata, with this call's criticality added unless it has its own. */
  public final Metadata inherit(Metadata own) {
    return metadata().get("criticality") != null && own.get("criticality") == null
        ? own.with(metadata().criticality())
        : own;
  }

  /** Returns the time until the caller gives up waiting for the handler to begin or respond. */
  public abstract long nanosLeft();

  /** Returns false if the handler runs in a thread of the transport. */
  public abstract boolean mayBlock();

  /** Runs code that depends on the response to one of the handler's calls. */
  public abstract void resume(Runnable continuation);

  /**
   * Notes that publishers feed this call's result, so that a closing server must not wait for its
   * end. Does nothing unless the result is a stream.
   *
   * @param isCompleted returns whether they have ended the stream normally
   */
  public void markSubscription(BooleanSupplier isCompleted) {}

  /** Returns whether the caller has left, so that it needs no response. */
  public final boolean isAbandoned() {
    return isAbandoned;
  }

  /** Records that the caller has left. Children that are added later are abandoned immediately. */
  protected final void markAbandoned() {
    isAbandoned = true;
  }

  /** Ends the children that were added before {@link #markAbandoned}. */
  protected final void abandonChildren() {
    PendingWork<Child> unfinished;
    synchronized (this) {
      unfinished = children;
      children = null;
    }
    if (unfinished != null) {
      unfinished.endAll(CallScope::abandon);
    }
  }

  /** Adds a call that the handler makes, to end it with this one. */
  public final void addChild(Child child) {
    synchronized (this) {
      if (!isAbandoned) {
        if (children == null) {
          children = new PendingWork<>(Child::hasEnded);
        }
        children.add(child);
        return;
      }
    }
    abandon(child);
  }

  private static void abandon(Child child) {
    String reason = "the call that this one belongs to was cancelled";
    child.abandon(Failure.of(StatusCode.CANCELLED, reason, new CancellationException(reason)));
  }

  /** Returns how many of the handler's calls are remembered. */
  public synchronized int childCount() {
    return children == null ? 0 : children.size();
  }

  @Override
  public void onCancel(Runnable action) {
    Objects.requireNonNull(action, "action");
    addChild(
        new Child() {
          @Override
          public boolean hasEnded() {
            return false;
          }

          @Override
          public void abandon(Failure failure) {
            try {
              action.run();
            } catch (Throwable e) {
              LOG.error("an action of {} failed after its cancellation", method(), e);
            }
          }
        });
  }
}
