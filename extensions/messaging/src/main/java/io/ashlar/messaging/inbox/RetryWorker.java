package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.HandlerTransaction;
import io.ashlar.messaging.engine.Loop;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries the messages of parked keys, whichever instance has parked them. Confined to one thread.
 */
final class RetryWorker implements Loop.Step {
  private final Duration pollInterval;
  private final HandlerInvoker invoker;
  private final ParkedKeys parkedKeys;
  private final Runnable onBusy;
  private final BooleanSupplier isClosed;

  /** The message whose handler the current transaction has called. */
  private ParkedKeys.@Nullable First called;

  private long pauseNanos;

  /** {@code onBusy} runs before each handler. It wakes another worker, in case this one hangs. */
  RetryWorker(
      ParkedKeys parkedKeys,
      HandlerInvoker invoker,
      Duration pollInterval,
      Runnable onBusy,
      BooleanSupplier isClosed) {
    this.parkedKeys = parkedKeys;
    this.invoker = invoker;
    this.pollInterval = pollInterval;
    this.onBusy = onBusy;
    this.isClosed = isClosed;
  }

  @Override
  public long run() throws Exception {
    called = null;
    try {
      invoker.inTransaction(this::retryIfDue);
      invoker.committed(called == null ? 0 : 1, 0);
    } catch (Throwable e) {
      ParkedKeys.First first = called;
      if (first == null || isClosed.getAsBoolean()) {
        throw e;
      }
      if (invoker.tryExcuse(first.message(), e)) {
        return 0; // A backoff would hold up the other parked keys.
      }
      HandlerInvoker.Failure failure = invoker.failureOf(first.message(), first.attempts() + 1, e);
      if (parkedKeys.recordFailure(first, failure)) {
        invoker.failed(failure);
      }
    } finally {
      if (called != null) {
        parkedKeys.release(called);
      }
    }
    return pauseNanos;
  }

  private void retryIfDue(HandlerTransaction transaction) throws Exception {
    Connection connection = transaction.connection();
    UUID key = parkedKeys.lockNext(connection).orElse(null);
    if (key == null) {
      pauseNanos = TimeUnit.MILLISECONDS.toNanos(pollInterval.toMillis());
      return;
    }
    ParkedKeys.First next = parkedKeys.first(connection, key).orElse(null);
    pauseNanos =
        next == null
            ? 0
            : TimeUnit.MILLISECONDS.toNanos(Math.min(pollInterval.toMillis(), next.waitMillis()));
    if (next == null) {
      parkedKeys.unparkIfEmpty(connection, key);
    } else if (pauseNanos == 0 && parkedKeys.reserve(next)) {
      called = next;
      // The message is removed first, because the handler may change settings such as search_path.
      // We cannot reset them afterwards, because JPA still needs them when it flushes at the
      // commit.
      parkedKeys.remove(connection, next);
      transaction.lend();
      onBusy.run();
      invoker.call(transaction, next.message(), next.attempts() + 1);
    }
  }
}
