package io.ashlar.rpc.call;

import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.wire.StatusCodes;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts one method's completed calls by status code. Thread-safe. */
public final class CallStats {
  private static final Logger LOG = LoggerFactory.getLogger(CallStats.class);

  /** One counter for each status code, plus the counter at index 0 for successes. */
  private static final int CODES = StatusCode.values().length + 1;

  /** Is notified of each call, in the thread that ends it. */
  public interface Listener {
    /** Reports a call's status code, which is null for a success, and its duration. */
    void onEnd(@Nullable StatusCode code, long nanos);
  }

  private final AtomicLongArray counts = new AtomicLongArray(CODES);
  private final LongAdder errors = new LongAdder();
  private volatile Listener[] listeners = {};

  public synchronized void addListener(Listener listener) {
    Listener[] more = Arrays.copyOf(listeners, listeners.length + 1);
    more[listeners.length] = listener;
    listeners = more;
  }

  /**
   * Adds a call.
   *
   * @param failure null for a success
   * @param spanExecutor runs the listeners within the call's tracing span (see {@link Traced}), or
   *     null if the call has no span
   */
  public void add(@Nullable Failure failure, long nanos, @Nullable Executor spanExecutor) {
    StatusCode code = failure == null ? null : failure.code();
    if (failure != null && failure.outcome().isFailure()) {
      errors.increment();
    }
    counts.getAndIncrement(code == null ? 0 : StatusCodes.numberOf(code));
    for (Listener listener : listeners) {
      try {
        if (spanExecutor == null) {
          listener.onEnd(code, Math.max(nanos, 0));
        } else {
          spanExecutor.execute(() -> listener.onEnd(code, Math.max(nanos, 0)));
        }
      } catch (Throwable e) { // The registry runs the application's code, and the call must end.
        LOG.warn("Cannot record a call in the meter registry", e);
      }
    }
  }

  /** Returns the number of calls that ended with a code, or successfully for null. */
  public long count(@Nullable StatusCode code) {
    return counts.get(code == null ? 0 : StatusCodes.numberOf(code));
  }

  /** Returns the number of calls that failed through no fault of their caller. */
  public long errors() {
    return errors.sum();
  }

  public long total() {
    long total = 0;
    for (int i = 0; i < CODES; i++) {
      total += counts.get(i);
    }
    return total;
  }

  public long failures() {
    return total() - count(null);
  }
}
