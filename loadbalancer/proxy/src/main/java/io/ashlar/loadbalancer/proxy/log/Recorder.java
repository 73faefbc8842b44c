package io.ashlar.loadbalancer.proxy.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs requests and counts the causes of their errors. Thread-safe.
 *
 * <p>Errors on the side of the servers also appear in the process log, at most once in ten seconds
 * for each cause. So a 502 has an explanation even without an access log.
 */
public final class Recorder {
  private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AccessLog accessLog;
  private final LongSupplier ticker;
  private final AtomicLongArray counts = new AtomicLongArray(Cause.values().length);
  private final AtomicLongArray nextWarnings = new AtomicLongArray(Cause.values().length);
  private final RequestStats unroutedStats = new RequestStats();

  public Recorder(AccessLog accessLog, LongSupplier ticker) {
    this.accessLog = accessLog;
    this.ticker = ticker;
    for (int index = 0; index < nextWarnings.length(); index++) {
      nextWarnings.set(index, ticker.getAsLong());
    }
  }

  public AccessLog accessLog() {
    return accessLog;
  }

  /** Returns the statistics of the requests that reach no cluster. */
  public RequestStats local() {
    return unroutedStats;
  }

  /**
   * Returns whether {@link #record} has anything to do, so that the caller can avoid creating an
   * entry.
   */
  public boolean needsEntry(Cause cause) {
    return cause != Cause.NONE || accessLog.isOpen();
  }

  @SuppressWarnings("EnumOrdinal") // Only an index.
  public void record(AccessEntry entry) {
    Cause cause = entry.cause();
    if (cause != Cause.NONE) {
      long count = counts.incrementAndGet(cause.ordinal());
      long now = ticker.getAsLong();
      long next = nextWarnings.get(cause.ordinal());
      boolean needsOperator = cause.status() >= 500 || cause == Cause.PROXY_PROTOCOL;
      if (needsOperator
          && now - next >= 0
          && nextWarnings.compareAndSet(cause.ordinal(), next, now + WARNING_INTERVAL_NANOS)) {
        LOG.warn(
            "{} {} ({} so far): {}; cluster={} endpoint={} client={} requestId={} detail={}",
            entry.status(),
            cause.label(),
            count,
            cause.description(),
            entry.cluster(),
            entry.endpoint(),
            entry.client(),
            entry.requestId(),
            Json.quoted(entry.detail()));
      }
    }
    if (accessLog.isOpen()) {
      accessLog.add(entry);
    }
  }

  @SuppressWarnings("EnumOrdinal") // Only an index.
  public long count(Cause cause) {
    return counts.get(cause.ordinal());
  }
}
