package io.ashlar.resilience.event;

import io.ashlar.resilience.ResilienceEvent;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscription of a listener to an {@link EventStream}, with the events that wait for it.
 *
 * <p>The events wait in a lock-free queue whose length is counted separately. The thread that adds
 * an event and finds no delivery task running starts one, which passes on events until there are
 * none. So there is never more than one task.
 *
 * <p>Thread-safe.
 */
public final class Subscription implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  private final Consumer<? super ResilienceEvent> listener;
  private final int capacity;
  private final Executor executor;
  private final Consumer<Subscription> onClose;

  private final Queue<ResilienceEvent> events = new ConcurrentLinkedQueue<>();

  /** Events in the queue: raised before an event is added, lowered after it was removed. */
  private final AtomicInteger taken = new AtomicInteger();

  private final AtomicBoolean atWork = new AtomicBoolean();
  private final AtomicLong delivered = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private volatile boolean closed;

  Subscription(
      Consumer<? super ResilienceEvent> listener,
      int capacity,
      Executor executor,
      Consumer<Subscription> onClose) {
    this.listener = listener;
    this.capacity = capacity;
    this.executor = executor;
    this.onClose = onClose;
  }

  void offer(ResilienceEvent event) {
    if (closed) {
      return;
    }
    if (taken.incrementAndGet() > capacity) {
      taken.decrementAndGet();
      lost.incrementAndGet();
    } else {
      events.add(event);
    }
    sendForWork(); // also for events that remain after a rejected task
  }

  private void sendForWork() {
    if (!events.isEmpty() && atWork.compareAndSet(false, true)) {
      try {
        executor.execute(this::work);
      } catch (RuntimeException | Error rejected) {
        atWork.set(false);
        logFailure("no thread for a listener", rejected);
      }
    }
  }

  private void work() {
    for (ResilienceEvent event = events.poll(); event != null; event = events.poll()) {
      taken.decrementAndGet();
      if (!closed) {
        deliver(event);
      }
    }
    atWork.set(false);
    sendForWork(); // for events added before the line above
  }

  private void deliver(ResilienceEvent event) {
    try {
      listener.accept(event);
    } catch (Throwable failure) {
      // Any exception: the thread belongs to the stream and continues with the next event.
      logFailure("a listener failed", failure);
    }
    delivered.incrementAndGet();
  }

  /** Counts all failures and logs the 1st, 2nd, 4th, 8th..., so that they do not flood the log. */
  private void logFailure(String what, Throwable failure) {
    long count = failures.incrementAndGet();
    if ((count & (count - 1)) == 0) {
      LOG.atWarn()
          .addKeyValue("count", count)
          .setCause(failure)
          .log("event stream: {}, {} such failures so far", what, count);
    }
  }

  /** {@return the number of events that were passed to the listener} */
  public long delivered() {
    return delivered.get();
  }

  /** {@return the number of events that were lost because the queue was full} */
  public long lost() {
    return lost.get();
  }

  /** {@return how often the listener failed or there was no thread for it} */
  public long failures() {
    return failures.get();
  }

  /** Ends the subscription. Does not wait for an event that is being processed. */
  @Override
  public void close() {
    closed = true;
    onClose.accept(this);
    events.clear();
  }
}
