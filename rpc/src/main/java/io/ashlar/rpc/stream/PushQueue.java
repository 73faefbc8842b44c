package io.ashlar.rpc.stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.rpc.PushStream;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import java.util.ArrayDeque;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue between the publishers of a {@link PushStream} and its one consumer. Thread-safe.
 *
 * <p>The accepted events are a prefix of the pushed ones, because the first event that does not fit
 * ends the queue. The consumer sees the end only after all accepted events.
 *
 * <p>{@link Outbound} advances the queue only while it {@linkplain #isReady is ready}, so it never
 * waits. No wake-up is lost, because whatever makes the queue ready runs the listener afterwards.
 * Listeners run without the lock.
 *
 * @param <T> the type of the events
 */
public final class PushQueue<T> implements PushStream<T> {
  private static final Logger LOG = LoggerFactory.getLogger(PushQueue.class);

  private final int capacity;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ready = lock.newCondition();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicBoolean hasConsumer = new AtomicBoolean();
  private volatile Runnable onReady = () -> {};

  @GuardedBy("lock")
  private final Queue<T> events = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean hasEnded;

  @GuardedBy("lock")
  private @Nullable RuntimeException failure;

  public PushQueue(int capacity) {
    if (capacity < 1) {
      throw new IllegalArgumentException("capacity=" + capacity + ", must be at least 1");
    }
    this.capacity = capacity;
  }

  @Override
  public boolean push(T event) {
    Objects.requireNonNull(event, "event");
    boolean fits;
    boolean wasEmpty;
    lock.lock();
    try {
      if (hasEnded) {
        return false;
      }
      wasEmpty = events.isEmpty();
      fits = events.size() < capacity;
      if (fits) {
        events.add(event);
        ready.signal();
      } else {
        markEnded(overflow());
      }
    } finally {
      lock.unlock();
    }
    if (!fits) {
      announceEnd();
    } else if (wasEmpty) {
      onReady.run();
    }
    return fits;
  }

  /** The code is not {@code RESOURCE_EXHAUSTED}, which would count against the server. */
  private RpcException overflow() {
    return new RpcException(
        StatusCode.ABORTED,
        "the receiver fell more than "
            + capacity
            + " events behind; read faster, or raise the capacity of the PushStream");
  }

  @Override
  public void complete() {
    end(/* reason= */ null);
  }

  @Override
  public void fail(RuntimeException failure) {
    end(Objects.requireNonNull(failure, "failure"));
  }

  private void end(@Nullable RuntimeException reason) {
    lock.lock();
    try {
      if (!hasEnded) {
        markEnded(reason);
      }
    } finally {
      lock.unlock();
    }
    announceEnd();
  }

  /** Drops the events. A consumer that continues gets a failure, and never a normal end. */
  @Override
  public void close() {
    lock.lock();
    try {
      if (!hasEnded || !events.isEmpty()) {
        events.clear();
        markEnded(new CancellationException("the stream is closed"));
      }
    } finally {
      lock.unlock();
    }
    announceEnd();
  }

  @GuardedBy("lock")
  private void markEnded(@Nullable RuntimeException reason) {
    hasEnded = true;
    failure = reason;
    ready.signalAll();
  }

  private void announceEnd() {
    onReady.run();
    ended.complete(true);
  }

  @Override
  public void onClose(Runnable action) {
    CompletableFuture<?> _ =
        ended
            .thenRun(action)
            .exceptionally(e -> {
              LOG.error("an action failed at the end of a PushStream", e);
              return null;
            });
  }

  /**
   * Registers the consumer that never waits, unless the queue has a consumer.
   *
   * @param listener runs in any thread after the queue may have become ready
   */
  boolean tryConsume(Runnable listener) {
    boolean isFirst = !hasConsumer.getAndSet(true);
    if (isFirst) {
      onReady = listener;
    }
    return isFirst;
  }

  /** Returns whether {@link #hasNext} would not wait. */
  boolean isReady() {
    lock.lock();
    try {
      return hasEnded || !events.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the stream will end normally, so that it is worth waiting for. */
  public boolean isCompleted() {
    lock.lock();
    try {
      return hasEnded && failure == null;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean hasNext() {
    if (!hasConsumer.get() && !hasConsumer.getAndSet(true)) {
      followCurrentCall();
    }
    lock.lock();
    try {
      while (events.isEmpty() && !hasEnded) {
        ready.await();
      }
      if (events.isEmpty() && failure != null) {
        throw failure;
      }
      return !events.isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(StatusCode.CANCELLED, "interrupted while waiting for an event");
    } finally {
      lock.unlock();
    }
  }

  /** Ends with the call whose result wraps this queue, which would otherwise wait in it forever. */
  private void followCurrentCall() {
    CallScope call = CallScope.current();
    if (call != null) {
      call.onCancel(this::close);
      call.markSubscription(this::isCompleted);
    }
  }

  @Override
  public T next() {
    while (hasNext()) {
      lock.lock();
      try {
        T event = events.poll();
        if (event != null) { // Another thread may have closed the queue meanwhile.
          return event;
        }
      } finally {
        lock.unlock();
      }
    }
    throw new NoSuchElementException("the stream is complete");
  }
}
