package io.ashlar.sharding.replica;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Provides read-your-writes consistency for one caller. Its reads see the session's own commits,
 * and all commits up to the position with which it was opened. A session applies to the connections
 * that the opening thread obtains, and that thread must also close it.
 */
public final class Session implements AutoCloseable {
  private final AtomicReference<WalPosition> position;
  private final Runnable onClose;
  private boolean closed;

  Session(WalPosition start, Runnable onClose) {
    this.position = new AtomicReference<>(start);
    this.onClose = onClose;
  }

  /** {@return the position of the last commit, to be passed to the next request or service} */
  public WalPosition position() {
    return requireNonNull(position.get());
  }

  void set(WalPosition next) {
    position.set(next);
  }

  /** Returns the thread to the session that it had before. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      onClose.run();
    }
  }

  @Override
  public String toString() {
    return "Session[" + position() + "]";
  }
}
