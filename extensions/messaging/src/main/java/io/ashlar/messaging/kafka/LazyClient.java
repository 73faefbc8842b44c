package io.ashlar.messaging.kafka;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Failures;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A client that is created at its first use, and again after a failure. Thread-safe. */
final class LazyClient<T> {
  private final Supplier<T> factory;
  private final Consumer<T> closer;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private @Nullable T client;
  private boolean isClosed;

  LazyClient(Supplier<T> factory, Consumer<T> closer) {
    this.factory = factory;
    this.closer = closer;
  }

  T get() {
    lock.lock();
    try {
      Checks.open(isClosed, "the bus");
      if (client == null) {
        client = factory.get();
      }
      return client;
    } catch (KafkaException e) {
      throw new MessagingException("cannot create a client of Kafka: " + Failures.describe(e), e);
    } finally {
      lock.unlock();
    }
  }

  /** Closes a client, unless it has already been replaced. */
  void discard(@Nullable T broken) {
    lock.lock();
    try {
      if (broken != null && broken.equals(client)) {
        client = null;
        closer.accept(broken);
      }
    } finally {
      lock.unlock();
    }
  }

  void close() {
    lock.lock();
    try {
      isClosed = true;
      discard(client);
    } finally {
      lock.unlock();
    }
  }
}
