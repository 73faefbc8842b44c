package io.ashlar.coordination.engine;

import io.ashlar.resilience.concurrent.FailureLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the failures of one background activity to the log and to the statistics of its scope.
 * Thread-safe.
 */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  private final Scope scope;
  private final String activity;
  private final FailureLog log;

  // Guarded by this.
  private boolean isClosed;

  Outage(Scope scope, String activity) {
    this.scope = scope;
    this.activity = activity;
    this.log = new FailureLog(LOG, scope + ": " + activity, Throwable::toString);
  }

  synchronized void record(Throwable failure) {
    if (!isClosed) {
      log.failed(failure);
      scope.failures.increment();
      scope.outages.add(this);
    }
  }

  synchronized void end() {
    if (scope.outages.remove(this)) {
      log.succeeded();
    }
  }

  @Nullable Throwable last() {
    return log.lastFailure();
  }

  synchronized void close() {
    isClosed = true;
    scope.outages.remove(this);
  }

  @Override
  public String toString() {
    return activity + " is failing: " + last();
  }
}
