package io.ashlar.resilience.call;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts the exceptions of a guard's predicates and listeners. It logs the 1st, 2nd, 4th, 8th and
 * so on, so that they do not flood the log. Thread-safe.
 */
public final class CallbackFailures {
  private final Logger log;
  private final String kind;
  private final String name;
  private final AtomicLong count = new AtomicLong();

  /** Creates the counter of a guard of some kind, such as "breaker". */
  public CallbackFailures(Logger log, String kind, String name) {
    this.log = log;
    this.kind = kind;
    this.name = name;
  }

  /** Counts a failure, and perhaps logs it. */
  public void add(String what, Throwable failure) {
    long total = count.incrementAndGet();
    if (Long.bitCount(total) == 1) {
      log.warn("{}={}, {}, {} such failures so far", kind, name, what, total, failure);
    }
  }

  /**
   * Closes a result that no caller will receive, if it is closeable. A pending interrupt is put
   * aside meanwhile, because it could keep a resource from being released.
   */
  public void discard(@Nullable Object result) {
    if (!(result instanceof AutoCloseable resource)) {
      return;
    }
    boolean wasInterrupted = Thread.interrupted();
    try {
      resource.close();
    } catch (Throwable failure) {
      wasInterrupted |= failure instanceof InterruptedException;
      add("a discarded result could not be closed", failure);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns the number of failures so far. */
  public long count() {
    return count.get();
  }
}
