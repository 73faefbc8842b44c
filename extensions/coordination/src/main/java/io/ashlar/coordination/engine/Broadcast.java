package io.ashlar.coordination.engine;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the latest value to listeners. A slow listener skips values, so nothing is queued, and
 * it delays neither the publisher nor other listeners. Thread-safe.
 */
final class Broadcast<T> {
  private final Workers workers;
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable T latest;

  Broadcast(Workers workers) {
    this.workers = workers;
  }

  @Nullable T latest() {
    return latest;
  }

  /** Replaces the value. A listener is not called with null, or with the value that it last got. */
  void publish(@Nullable T value) {
    latest = value;
    subscribers.forEach(Subscriber::wake);
  }

  /** Delivers the current value in this thread, and returns an action that unsubscribes. */
  Runnable subscribe(Consumer<? super T> listener) {
    Subscriber subscriber = new Subscriber(Objects.requireNonNull(listener, "listener"));
    subscriber.deliver();
    subscribers.add(subscriber);
    subscriber.wake();
    return () -> subscribers.remove(subscriber);
  }

  void close() {
    subscribers.clear();
  }

  private final class Subscriber {
    private final Consumer<? super T> listener;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile @Nullable T delivered;

    Subscriber(Consumer<? super T> listener) {
      this.listener = listener;
    }

    void deliver() {
      T value = latest;
      delivered = value;
      if (value != null) {
        listener.accept(value);
      }
    }

    void wake() {
      if (isBehind() && !isRunning.getAndSet(true)) {
        workers.run(() -> {
          try {
            if (isBehind()) {
              deliver();
            }
          } finally {
            isRunning.set(false);
            wake();
          }
        });
      }
    }

    private boolean isBehind() {
      return !Objects.equals(latest, delivered) && subscribers.contains(this);
    }
  }
}
