package io.ashlar.rpc.stream;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.call.Failure;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A received stream. The iterating thread decodes the messages itself. */
final class InboundIterator implements CloseableIterator<Object> {
  private final Inbound inbound;

  /** The thread that may be parked. */
  private volatile @Nullable Thread waiter;

  // Confined to the iterating thread.
  private @Nullable Object next;
  private boolean complete;

  InboundIterator(Inbound inbound) {
    this.inbound = inbound;
    inbound.listen(() -> LockSupport.unpark(waiter));
  }

  @Override
  public boolean hasNext() {
    if (next == null && !complete) {
      next = inbound.poll();
      if (next == null) {
        next = await();
      }
    }
    return next != null;
  }

  private @Nullable Object await() {
    waiter = Thread.currentThread();
    try {
      while (!inbound.isExhausted()) {
        Object message = inbound.poll();
        if (message != null) {
          return message;
        }
        if (!inbound.isExhausted()) {
          park();
        }
      }
    } finally {
      waiter = null;
    }
    Throwable failure = inbound.outcome();
    if (failure != null) {
      throw (RuntimeException) failure.fillInStackTrace();
    }
    complete = true;
    return null;
  }

  private void park() {
    if (!inbound.mayBlock()) {
      throw new IllegalStateException(
          "an iterator would block a transport's thread; read it in another thread");
    }
    Deadline deadline = Deadline.current();
    long left = deadline == null ? Long.MAX_VALUE : deadline.leftNanos();
    if (Thread.currentThread().isInterrupted()) {
      inbound.cancel(Failure.INTERRUPTED);
    } else if (left <= 0) {
      inbound.cancel(Failure.NO_RESPONSE);
    } else {
      Blocking.parkNanos(this, left);
    }
  }

  @Override
  public Object next() {
    Object message = hasNext() ? next : null;
    if (message == null) {
      throw new NoSuchElementException("the stream is complete");
    }
    next = null;
    return message;
  }

  @Override
  public void close() {
    inbound.cancel(Failure.ABANDONED);
  }
}
