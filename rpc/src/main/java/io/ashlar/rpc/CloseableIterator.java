package io.ashlar.rpc;

import java.util.Iterator;
import java.util.stream.Stream;

/**
 * A stream of messages for blocking code, as the result or a parameter of a remote method.
 *
 * <pre>{@code
 * try (CloseableIterator<Row> rows = export.rows("orders")) {
 *   rows.forEachRemaining(sheet::add);
 * }
 * }</pre>
 *
 * <p><b>Receiving.</b> {@link #hasNext} waits for the next message, and returns false only if the
 * sender has completed the stream. If the stream breaks, it throws an {@link RpcException}: in a
 * client after the messages that have arrived, and in a handler immediately. It also does so if the
 * thread is interrupted or its current {@link io.ashlar.resilience.Deadline} passes. One thread at
 * a time may iterate; any thread may close.
 *
 * <p><b>Sending.</b> The iterator is advanced only while the receiver has capacity, by one thread
 * at a time. It is closed exactly once, however the call ends, but never during a call of {@code
 * hasNext} or {@code next}. Messages must not be null.
 *
 * @param <T> the type of the messages
 */
public interface CloseableIterator<T> extends Iterator<T>, AutoCloseable {
  /**
   * Returns an iterator of the elements of a stream. Once closed, it throws {@link
   * IllegalStateException}. Note that {@link Stream#iterator} buffers all elements of each inner
   * stream of a {@code flatMap}.
   *
   * @param elements is closed with the iterator
   * @param <T> the type of the elements
   * @return a new iterator
   */
  static <T> CloseableIterator<T> of(Stream<? extends T> elements) {
    Iterator<? extends T> iterator = elements.iterator();
    return new CloseableIterator<>() {
      private volatile boolean closed;

      @Override
      public boolean hasNext() {
        if (closed) {
          throw new IllegalStateException("the iterator is closed; each call needs a new one");
        }
        return iterator.hasNext();
      }

      @Override
      public T next() {
        return iterator.next();
      }

      @Override
      public void close() {
        closed = true;
        elements.close();
      }
    };
  }

  /** Releases the source. Closing a stream that is being received cancels it. */
  @Override
  void close();
}
