package io.ashlar.messaging.inbox;

import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loan;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A thread that retries the messages of parked keys, whichever instance has parked them. */
final class Retrier implements Loop.Step {
  private static final int MAX_BATCH = 32;

  private final Group group;
  private final int maxBatch;
  private final Duration pollInterval;
  private final Handling<?> handling;
  private final ParkedKeys parkedKeys;
  private final KnownIds knownIds;
  private final Loop loop;

  // Confined to the loop.
  private int nextLimit;

  /** The messages whose handler the current transaction has called. */
  private final List<ParkedKeys.First> called = new ArrayList<>();

  private @Nullable Throwable thrown;

  Retrier(Group group, int index, int maxBatch, Duration interval, Handling<?> handling) {
    this.group = group;
    this.maxBatch = Math.min(maxBatch, MAX_BATCH);
    this.handling = handling;
    // The first thread does the work. The others only help while it is busy or hangs.
    pollInterval = index == 0 ? interval : interval.multipliedBy(10);
    nextLimit = this.maxBatch;
    parkedKeys = new ParkedKeys(group);
    knownIds = new KnownIds(group);
    loop = new Loop("inbox " + group + " retries " + index, this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() {
    return retryKey() ? 0 : pollInterval.toNanos();
  }

  /** Retries the first message of a due key, and those behind it. Returns whether one was due. */
  private boolean retryKey() {
    int limit = nextLimit;
    nextLimit = maxBatch;
    called.clear();
    thrown = null;
    try {
      group
          .database()
          .transaction("retry a message of " + group, connection -> retry(connection, limit));
      handling.committed(called.size(), 0);
    } catch (Throwable e) {
      if (called.isEmpty() || loop.isStopped() || Failures.isConflict(e)) {
        throw e;
      }
      // If a handler has ended the transaction, the whole key stops, so that it is not run again.
      if (called.size() > 1 && !Loan.wasEnded(e)) {
        nextLimit = thrown != null ? called.size() - 1 : 1; // Commits those before the culprit.
        return true;
      }
      ParkedKeys.First first = called.get(0);
      Handling.Failure failure =
          handling.judge(
              first.message(), first.attempts() + 1, Objects.requireNonNullElse(thrown, e));
      if (parkedKeys.recordFailure(first, failure)) {
        handling.failed(failure);
      }
    }
    return !called.isEmpty();
  }

  /** Several messages share the commit, or a busy key would never catch up and stay parked. */
  private boolean retry(Connection connection, int limit) throws Exception {
    Loan loan = new Loan(connection, handling.watchdog());
    Deadline end = Waits.after(Intake.MAX_TRANSACTION);
    ParkedKeys.First next = parkedKeys.lockDue(connection).orElse(null);
    while (next != null) {
      loan.lend();
      called.add(next);
      try {
        handling.call(loan, next.message(), next.attempts() + 1);
      } catch (Throwable e) {
        thrown = e;
        throw e;
      }
      parkedKeys.remove(loan.reclaim(), next);
      boolean goesOn =
          called.size() < limit && !loan.mustCommit() && !end.hasPassed() && !loop.isStopped();
      next = goesOn ? parkedKeys.first(connection, next.message().keyHash()).orElse(null) : null;
    }
    knownIds.markHandled(connection, called.stream().map(ParkedKeys.First::message).toList());
    return true;
  }
}
