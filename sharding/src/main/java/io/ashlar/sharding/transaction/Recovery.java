package io.ashlar.sharding.transaction;

import io.ashlar.sharding.jdbc.LifeCycle;
import io.ashlar.sharding.jdbc.Waits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that finishes what dead coordinators have left. */
final class Recovery {
  private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

  final LifeCycle lifeCycle = new LifeCycle();

  interface Pass {
    int run() throws SQLException;
  }

  /** Runs passes until the close, which waits a few seconds for the last. Null runs none. */
  void start(String name, @Nullable Duration interval, Pass pass) {
    if (interval == null) {
      return;
    }
    Thread thread = Waits.daemon("ashlar-recovery-" + name, () -> repeat(name, interval, pass));
    thread.start();
    lifeCycle.onClose(() -> {
      LockSupport.unpark(thread);
      Waits.join(thread);
    });
  }

  private void repeat(String name, Duration interval, Pass pass) {
    boolean failing = false;
    while (!lifeCycle.isClosed()) {
      try {
        pass.run();
        failing = false;
      } catch (SQLException | RuntimeException | Error e) {
        if (!failing) {
          LOG.atWarn()
              .addKeyValue("name", name)
              .setCause(e)
              .log("The recovery of {} has failed, and is retried", name);
        }
        failing = true;
      }
      Thread.interrupted(); // A step may have left the flag set.
      if (!lifeCycle.isClosed()) {
        LockSupport.parkNanos(interval.toNanos());
      }
    }
  }
}
