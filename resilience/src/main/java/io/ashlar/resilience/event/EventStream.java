package io.ashlar.resilience.event;

import io.ashlar.resilience.ResilienceEvent;
import io.ashlar.resilience.call.SharedThreads;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Passes events from guards to listeners, so that neither waits for the other.
 *
 * <pre>{@code
 * EventStream events = EventStream.ofDefaults();
 * CircuitBreaker breaker = CircuitBreaker.builder().name("stock").onTransition(events).build();
 * events.subscribe(event -> log.info("{}", event));
 * }</pre>
 *
 * <p><b>Cost.</b> An event costs the read of an empty list if there is no listener, and otherwise
 * an entry in the queue of each listener. {@link #accept} neither blocks nor throws.
 *
 * <p><b>Guarantees.</b> A listener gets one event at a time, in order, in a thread of the stream.
 * It may not get all of them: each listener has a queue of bounded length, and events that arrive
 * while it is full are dropped for that listener and {@linkplain Subscription#lost counted}.
 * Exceptions of listeners are {@linkplain Subscription#failures counted}, too.
 *
 * <p>Thread-safe.
 */
public final class EventStream implements Consumer<ResilienceEvent> {
  private static final int DEFAULT_CAPACITY = 1_024;
  private static final int LARGEST_CAPACITY = 1 << 24;
  private static final long IDLE_SECONDS = 60;

  /** Created on first use: daemons that end after a minute without work. */
  private static final class Threads {
    static final Executor LISTENERS =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            SharedThreads.daemons("ashlar-events-"));
  }

  private final int capacity;
  private final Executor executor;
  private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
  private final LongAdder accepted = new LongAdder();

  private EventStream(int capacity, Executor executor) {
    if (capacity < 1 || capacity > LARGEST_CAPACITY) {
      throw new IllegalArgumentException(
          "capacity=" + capacity + ", must be from 1 to " + LARGEST_CAPACITY);
    }
    this.capacity = capacity;
    this.executor = Objects.requireNonNull(executor, "executor");
  }

  /** {@return a stream with queues of 1,024 events} */
  public static EventStream ofDefaults() {
    return of(DEFAULT_CAPACITY);
  }

  /**
   * {@return a stream whose listeners run in daemon threads, one for each listener with work}
   *
   * @param capacity the number of events that wait for one listener, from 1 to 16,777,216
   * @throws IllegalArgumentException if the capacity is out of range
   */
  public static EventStream of(int capacity) {
    return of(capacity, task -> Threads.LISTENERS.execute(task));
  }

  /**
   * {@return a stream whose listeners run in the threads of an executor}
   *
   * @param capacity the number of events that wait for one listener, from 1 to 16,777,216
   * @param executor runs tasks in other threads; never shut down by this library. If it rejects a
   *     task, delivery is retried when the next event arrives
   * @throws IllegalArgumentException if the capacity is out of range
   */
  public static EventStream of(int capacity, Executor executor) {
    return new EventStream(capacity, executor);
  }

  /**
   * Adds a listener for future events.
   *
   * @param listener called for each event
   * @return the subscription, to be closed when the listener is no longer needed
   */
  public Subscription subscribe(Consumer<? super ResilienceEvent> listener) {
    Objects.requireNonNull(listener, "listener");
    Subscription subscription =
        new Subscription(listener, capacity, executor, subscriptions::remove);
    subscriptions.add(subscription);
    return subscription;
  }

  /**
   * Passes an event to all listeners. Never blocks.
   *
   * @param event the event
   */
  @Override
  public void accept(ResilienceEvent event) {
    Objects.requireNonNull(event, "event");
    if (subscriptions.isEmpty()) {
      return;
    }
    accepted.increment();
    for (Subscription subscription : subscriptions) {
      subscription.offer(event);
    }
  }

  /**
   * {@return the number of events that arrived while there was a listener since the stream was
   * created}
   */
  public long accepted() {
    return accepted.sum();
  }

  @Override
  public String toString() {
    return "EventStream[accepted=" + accepted() + ", listeners=" + subscriptions.size() + "]";
  }
}
