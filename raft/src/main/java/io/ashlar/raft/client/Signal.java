package io.ashlar.raft.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * An event that happens once, and whose listeners come and go in constant time. A future would
 * serve too, but it walks through all its dependent stages to forget one of them. Thread-safe.
 */
@SuppressWarnings("UndefinedEquals") // A listener is a plain future, which is compared by identity.
public final class Signal {
  @GuardedBy("this")
  private final Set<CompletableFuture<Boolean>> listeners = new LinkedHashSet<>();

  /** Written under the lock. */
  private volatile boolean hasFired;

  /** Creates a signal that has not fired. */
  public Signal() {}

  /**
   * Runs an action when the signal fires, or now if it has fired.
   *
   * @param until removes the action when it completes in any way
   */
  public void onFire(Runnable action, CompletableFuture<?> until) {
    CompletableFuture<Boolean> listener = new CompletableFuture<>();
    Object _ = listener.thenRun(action);
    if (tryAdd(listener)) {
      Object unusedToo = until.whenComplete((result, failure) -> remove(listener));
    } else {
      listener.complete(true);
    }
  }

  private synchronized boolean tryAdd(CompletableFuture<Boolean> listener) {
    return !hasFired && listeners.add(listener);
  }

  private synchronized void remove(CompletableFuture<Boolean> listener) {
    listeners.remove(listener);
  }

  /** Runs the actions in this thread. Idempotent. */
  public void fire() {
    List<CompletableFuture<Boolean>> due;
    synchronized (this) {
      hasFired = true;
      due = List.copyOf(listeners);
      listeners.clear();
    }
    due.forEach(listener -> listener.complete(true));
  }

  /** Returns whether {@link #fire} was called. */
  public boolean hasFired() {
    return hasFired;
  }
}
