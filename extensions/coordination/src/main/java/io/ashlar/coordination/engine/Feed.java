package io.ashlar.coordination.engine;

import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The successive states of a watched key or service in the backend. Used by one thread. */
public interface Feed<T> extends AutoCloseable {
  /**
   * The longest wait for a change. After this time a new request is sent, which verifies that the
   * backend still responds.
   */
  Duration MAX_WAIT = Duration.ofSeconds(5);

  /**
   * {@return the current state at the first call; null if the backend has lost its history, so that
   * a new feed is needed} Later calls first wait for a change, or for {@link #MAX_WAIT}.
   */
  @Nullable T next();

  @Override
  default void close() {}

  /** Returns a view of this feed that converts each state. */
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
