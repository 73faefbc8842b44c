package io.ashlar.rpc;

import io.ashlar.rpc.stream.PushQueue;

/**
 * A bounded stream that a handler returns, and into which other threads push events. Thread-safe.
 *
 * <pre>{@code
 * public CloseableIterator<Event> subscribe() {
 *   PushStream<Event> events = PushStream.withCapacity(1_000);
 *   subscribers.add(events);
 *   events.onClose(() -> subscribers.remove(events));
 *   return events;
 * }
 * }</pre>
 *
 * <p>A publisher never waits. The subscriber gets the events in the order in which they were pushed
 * and without a gap, and its stream ends normally only if it has got all of them. Otherwise it
 * fails:
 *
 * <ul>
 *   <li>with {@link StatusCode#ABORTED} after the buffered events, if the capacity was exceeded;
 *   <li>with {@link StatusCode#RESOURCE_EXHAUSTED} if an event can never fit the server's memory
 *       budget, or if the subscriber holds memory for which other events have waited some seconds.
 *       An event that only has to wait for that memory does so;
 *   <li>with {@link StatusCode#UNAVAILABLE} as soon as the server begins to close, unless the
 *       stream was {@linkplain #complete completed} before;
 *   <li>with {@link StatusCode#DEADLINE_EXCEEDED} if it is quiet for the client's {@link
 *       RpcClientBuilder#streamIdleTimeout}.
 * </ul>
 *
 * <p>A stream serves one call, as its result or as an argument. It occupies no thread while it
 * waits for events. An iterator that wraps it does, so filter and convert events before you push
 * them.
 *
 * @param <T> the type of the events
 */
public interface PushStream<T> extends CloseableIterator<T> {
  /**
   * Returns an empty stream.
   *
   * @param capacity how many events may wait, in addition to those that flow control has already
   *     admitted. Choose at least the size of your largest burst
   * @param <T> the type of the events
   * @return a new stream
   * @throws IllegalArgumentException if the capacity is not positive
   */
  static <T> PushStream<T> withCapacity(int capacity) {
    return new PushQueue<>(capacity);
  }

  /**
   * Adds an event without waiting. If it does not fit, the stream fails.
   *
   * @param event not null. It is encoded later, so it must not change
   * @return false if the event was not accepted. No later one will be
   */
  boolean push(T event);

  /** Ends the stream normally after the accepted events. Does nothing if it has already ended. */
  void complete();

  /**
   * Fails the stream after the accepted events. Does nothing if it has already ended.
   *
   * @param failure reaches the subscriber as if the handler had thrown it
   */
  void fail(RuntimeException failure);

  /**
   * Runs an action once this stream accepts no more events, for example because its subscriber has
   * left or was too slow. The action runs immediately if that has already happened.
   *
   * @param action must not block. It can run inside {@link #push}, so keep streams in a concurrent
   *     collection
   */
  void onClose(Runnable action);

  /**
   * Drops the events that have not been sent. The library calls this method when the call ends. A
   * publisher calls {@link #complete} or {@link #fail} instead, and so needs no {@code try} block.
   */
  @Override
  void close();
}
