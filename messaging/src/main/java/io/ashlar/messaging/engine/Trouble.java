package io.ashlar.messaging.engine;

import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current run of failures of a background job. It logs the first failure, then one a minute,
 * then the recovery, so that an outage of a day does not flood the log. Thread-safe.
 */
public final class Trouble {
  private static final Logger LOG = LoggerFactory.getLogger(Trouble.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final Backoff BACKOFF =
      Backoff.equalJitter(Duration.ofMillis(50), Duration.ofSeconds(5));

  private final String job;

  // Guarded by this.
  private int failures;
  private String description = "";
  private Instant since = Instant.EPOCH;
  private Instant loggedAt = Instant.EPOCH;

  public Trouble(String job) {
    this.job = job;
  }

  /** Records a failure, and returns how long the job should pause, in nanoseconds. */
  public synchronized long failed(Throwable failure) {
    Instant now = Instant.now();
    description = Failures.describe(failure);
    if (failures++ == 0) {
      since = now;
      loggedAt = now;
      LOG.atWarn()
          .addKeyValue("name", job)
          .setCause(failure)
          .log("{} has failed and will retry", job);
    } else if (now.isAfter(loggedAt.plus(LOG_INTERVAL))) {
      loggedAt = now;
      LOG.warn("{}", this);
    }
    return BACKOFF.nanos(failures, 0, ThreadLocalRandom.current());
  }

  public synchronized void succeeded() {
    if (failures > 0) {
      LOG.atInfo()
          .addKeyValue("name", job)
          .addKeyValue("failures", failures)
          .log("{} works again after {} failures", job, failures);
      failures = 0;
    }
  }

  public synchronized boolean isFailing() {
    return failures > 0;
  }

  @Override
  public synchronized String toString() {
    return failures == 0
        ? job + " works"
        : job + " has failed " + failures + " times since " + since + ": " + description;
  }
}
