package io.ashlar.sharding.jdbc;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The read-your-writes sessions that a thread has opened, by data source. A saga lends them to the
 * threads that run its steps. Immutable.
 */
public record ThreadSessions(Map<DataSource, Object> bySource) {
  private static final ThreadLocal<ThreadSessions> CURRENT = new ThreadLocal<>();
  private static final ThreadSessions NONE = new ThreadSessions(Map.of());

  public static ThreadSessions current() {
    return Objects.requireNonNullElse(CURRENT.get(), NONE);
  }

  /** Sets this thread's session of a data source, or removes it for null. */
  public static void set(DataSource source, @Nullable Object session) {
    Map<DataSource, Object> next = new HashMap<>(current().bySource);
    next.compute(source, (same, previous) -> session);
    CURRENT.set(new ThreadSessions(next));
  }

  /** Runs work in these sessions. */
  public <T> T call(Callable<T> work) throws Exception {
    ThreadSessions own = current();
    CURRENT.set(this);
    try {
      return work.call();
    } finally {
      CURRENT.set(own);
    }
  }
}
