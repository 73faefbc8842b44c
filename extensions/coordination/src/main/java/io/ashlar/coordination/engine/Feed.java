package io.ashlar.coordination.engine;

import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The successive states of something in the backend. Used by one thread. */
public interface Feed<T> extends AutoCloseable {
  /** The longest wait for a change. The next request then proves that the backend responds. */
  Duration MAX_WAIT = Duration.ofSeconds(5);

  /**
   * {@return the current state at the first call; null if the backend has lost its history, so that
   * a new feed is needed} Later calls first wait for a change, or for {@link #MAX_WAIT}.
   */
  @Nullable T next();

  @Override
  default void close() {}

  /** Returns a view of this feed with other states. */
  default <R> Feed<R> map(Function<T, R> conversion) {
    Feed<T> source = this;
    return new Feed<>() {
      @Override
      public @Nullable R next() {
        T state = source.next();
        return state == null ? null : conversion.apply(state);
      }

      @Override
      public void close() {
        source.close();
      }
    };
  }
}
