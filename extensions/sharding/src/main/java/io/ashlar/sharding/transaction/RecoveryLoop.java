package io.ashlar.sharding.transaction;

import io.ashlar.resilience.concurrent.FailureLog;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a background thread that continues the sagas of crashed instances. */
final class RecoveryLoop {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryLoop.class);

  final LifeCycle lifeCycle = new LifeCycle();

  /** One round of recovery. */
  interface Pass {
    int run() throws SQLException;
  }

  /** Repeats a pass until the owner closes. A null interval disables the thread. */
  void start(String name, @Nullable Duration interval, Pass pass) {
    if (interval == null) {
      return;
    }
    Thread thread = Threads.daemon("ashlar-recovery-" + name, () -> repeat(name, interval, pass));
    thread.start();
    lifeCycle.onClose(() -> {
      LockSupport.unpark(thread);
      SqlWaits.join(thread);
    });
  }

  private void repeat(String name, Duration interval, Pass pass) {
    FailureLog failures = new FailureLog(LOG, "The recovery of " + name, Throwable::toString);
    while (!lifeCycle.isClosed()) {
      try {
        pass.run();
        failures.succeeded();
      } catch (SQLException | RuntimeException | Error e) {
        failures.failed(e);
      }
      Thread.interrupted(); // A step may have left the flag set.
      if (!lifeCycle.isClosed()) {
        LockSupport.parkNanos(interval.toNanos());
      }
    }
  }
}
