package io.ashlar.resilience.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The consecutive failures of a background job. It logs the first failure of each exception class,
 * then one reminder a minute, and finally the recovery, so that a long outage neither floods the
 * log nor goes unnoticed. Thread-safe.
 */
public final class FailureLog {
  private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

  private final Logger log;
  private final String job;
  private final Function<Throwable, String> formatter;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<Class<?>> logged = new HashSet<>();

  @GuardedBy("lock")
  private @Nullable Throwable last;

  @GuardedBy("lock")
  private int failures;

  @GuardedBy("lock")
  private Instant since = Instant.EPOCH;

  @GuardedBy("lock")
  private Instant loggedAt = Instant.EPOCH;

  /**
   * Creates the log of a job that has not failed yet.
   *
   * @param formatter summarizes a failure for reminders and for {@link #toString}
   */
  public FailureLog(Logger log, String job, Function<Throwable, String> formatter) {
    this(log, job, formatter, InstantSource.system());
  }

  FailureLog(Logger log, String job, Function<Throwable, String> formatter, InstantSource clock) {
    this.log = log;
    this.job = job;
    this.formatter = formatter;
    this.clock = clock;
  }

  /** Records a failure, and returns the number of consecutive failures including this one. */
  public int failed(Throwable failure) {
    lock.lock();
    try {
      Instant now = clock.instant();
      last = failure;
      if (failures++ == 0) {
        since = now;
      }
      if (logged.add(failure.getClass())) {
        loggedAt = now;
        log.warn("{} has failed and will retry", job, failure);
      } else if (now.isAfter(loggedAt.plus(REMINDER_INTERVAL))) {
        loggedAt = now;
        log.warn(toString());
      }
      return failures;
    } finally {
      lock.unlock();
    }
  }

  /** Records a success, which resets the count of failures. */
  public void succeeded() {
    lock.lock();
    try {
      if (last != null) {
        log.info("{} has recovered after {} failures", job, failures);

        last = null;
        failures = 0;
        logged.clear();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the failure of the latest attempt, or null if that attempt succeeded. */
  public @Nullable Throwable lastFailure() {
    lock.lock();
    try {
      return last;
    } finally {
      lock.unlock();
    }
  }

  public boolean isFailing() {
    return lastFailure() != null;
  }

  @Override
  public String toString() {
    lock.lock();
    try {
      return last == null
          ? job + " works"
          : job
              + " has failed "
              + failures
              + " times since "
              + since
              + ": "
              + formatter.apply(last);
    } finally {
      lock.unlock();
    }
  }
}
