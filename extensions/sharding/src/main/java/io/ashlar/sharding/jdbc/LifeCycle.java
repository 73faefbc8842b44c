package io.ashlar.sharding.jdbc;

import java.util.concurrent.CompletableFuture;

/**
 * Tracks whether its owner is closed, and runs the registered actions when it closes. Thread-safe.
 */
public final class LifeCycle {
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /** Runs an action at the close, or now if that has happened. */
  @SuppressWarnings("FutureReturnValueIgnored") // A failing action must not stop the close.
  public void onClose(Runnable action) {
    closed.thenRun(action);
  }

  /** Runs the actions, and returns whether this is the first call. */
  public boolean close() {
    return closed.complete(true);
  }

  /** Returns whether {@link #close} was called. */
  public boolean isClosed() {
    return closed.isDone();
  }

  /** Throws if {@link #close} was called. */
  public void requireOpen(Object owner) {
    if (isClosed()) {
      throw new IllegalStateException(owner + " is closed");
    }
  }
}
