package io.ashlar.coordination.engine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failures of one background activity. Logs when they begin, change and end. Thread-safe. */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  private final Scope scope;
  private final String activity;

  // Guarded by this.
  private @Nullable Throwable last;
  private boolean isClosed;

  Outage(Scope scope, String activity) {
    this.scope = scope;
    this.activity = activity;
  }

  synchronized void record(Throwable failure) {
    if (!isClosed) {
      if (last == null || last.getClass() != failure.getClass()) {
        LOG.atWarn()
            .addKeyValue("name", scope)
            .addKeyValue("activity", activity)
            .addKeyValue("cause", failure.toString())
            .log("{}: {} has failed and is retried: {}", scope, activity, failure.toString());
      }
      last = failure;
      scope.failures.increment();
      scope.outages.add(this);
    }
  }

  synchronized void end() {
    if (last != null && scope.outages.remove(this)) {
      LOG.atInfo()
          .addKeyValue("name", scope)
          .addKeyValue("activity", activity)
          .log("{}: {} has recovered", scope, activity);
    }
    last = null;
  }

  synchronized @Nullable Throwable last() {
    return last;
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
