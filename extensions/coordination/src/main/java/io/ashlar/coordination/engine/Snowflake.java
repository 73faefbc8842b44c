package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.IdUnavailableException;
import io.ashlar.coordination.SnowflakeId;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Generates ids within the range of a {@link WorkerLease}. Thread-safe. */
final class Snowflake {
  private static final long NO_ID = 0;
  private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A clock that stands still for longer is broken. */
  private static final Duration MAX_STANDSTILL = Duration.ofSeconds(5);

  private final WorkerLease lease;
  private final IdOptions options;
  private final long epochMillis;

  // Guarded by this, which is never held while waiting.
  private long lastMillis = Long.MIN_VALUE;
  private int lastWorker;
  private int sequence;
  private boolean isClosed;

  Snowflake(WorkerLease lease, IdOptions options) {
    this.lease = lease;
    this.options = options;
    this.epochMillis = options.epoch().toEpochMilli();
  }

  long next() {
    long id = tryNext();
    // The common case does not read the ticker.
    for (long begin = id == NO_ID ? System.nanoTime() : 0; id == NO_ID; id = tryNext()) {
      long now = options.clock().millis();
      if (now > lease.range().limit()) {
        renew();
      } else {
        awaitClock(now, System.nanoTime() - begin);
      }
    }
    return id;
  }

  /**
   * Returns {@link #NO_ID} if the clock is outside the lease, or its millisecond has no id left.
   */
  private synchronized long tryNext() {
    if (isClosed) {
      throw new IllegalStateException("the generator of ids is closed");
    }
    WorkerLease.Range range = lease.range();
    long now = options.clock().millis();
    if (now <= Math.max(range.floor(), epochMillis) || now > range.limit() || now < lastMillis) {
      return NO_ID;
    } else if (now > lastMillis) {
      sequence = 0;
    } else if (sequence < SnowflakeId.MAX_SEQUENCE && range.worker() == lastWorker) {
      sequence++;
    } else {
      return NO_ID;
    }
    lastMillis = now;
    lastWorker = range.worker();
    return SnowflakeId.compose(now - epochMillis, lastWorker, sequence);
  }

  void renew() {
    try {
      lease.renew();
    } catch (UnknownUpdateOutcomeException e) {
      throw new BackendUnavailableException(
          "the worker number was not renewed: " + e.getMessage(), e);
    }
  }

  private synchronized long millisBehind(long now) {
    return Math.max(Math.max(lastMillis, epochMillis), lease.range().floor()) - now;
  }

  private void awaitClock(long now, long waitedNanos) {
    long behind = millisBehind(now);
    if (behind > options.maxWait().toMillis()
        || waitedNanos > options.maxWait().plus(MAX_STANDSTILL).toNanos()) {
      throw new IdUnavailableException(
          "the clock is %d ms behind the last timestamp of worker %d, and maxWait is %s: retry when it has caught up, or open a new generator"
              .formatted(behind, lease.range().worker(), options.maxWait()));
    } else if (Thread.currentThread().isInterrupted() && behind > 0) {
      throw Waits.interrupted("generate an id", new InterruptedException());
    }
    LockSupport.parkNanos(Waits.timeout(PAUSE_NANOS, "the generator of ids"));
  }

  /** Stops generating, and then frees the worker number. */
  void close() {
    lease.release(stop());
  }

  /** Stops generating, and returns the last timestamp. */
  synchronized long stop() {
    isClosed = true;
    return lastMillis;
  }
}
