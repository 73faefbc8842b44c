package io.ashlar.sharding.replica;

import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The last known state of one server. Its monitor thread writes the fields. */
final class Node {
  final String name;
  final DataSource pool;

  /** Null while it is unreachable. */
  volatile @Nullable Status status;

  /** Also written by callers that fail to borrow a connection. */
  volatile @Nullable Exception lastFailure;

  /** The last timeline that it was seen on; a replica without a primary does not report one. */
  volatile int timeline;

  /**
   * The time at which we read the newest primary position that this replica is known to have
   * replayed. The replica has all commits from before that time.
   */
  volatile long freshAsOfNanos;

  volatile boolean hasCaughtUp;

  Node(String name, DataSource pool) {
    this.name = name;
    this.pool = pool;
  }

  @Override
  public String toString() {
    Status seen = status;
    return seen == null
        ? name + ": " + Objects.toString(lastFailure, "not checked yet")
        : "%s: %s on timeline %s at %X/%X"
            .formatted(
                name,
                seen.primary() ? "primary" : "replica",
                timeline,
                seen.lsn() >>> 32,
                (int) seen.lsn());
  }
}
