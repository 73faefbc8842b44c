package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.ShardedDataSource;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Builds a {@link TwoPhaseCommit}. Not thread-safe. */
public final class TwoPhaseCommitBuilder {
  final DataSource log;
  final Map<String, DataSource> participants = new HashMap<>();
  @Nullable ShardedDataSource shards;
  String name = "two-phase-commit";
  Duration timeout = Duration.ofSeconds(10);
  private @Nullable Duration recoveryInterval = Duration.ofSeconds(1);

  TwoPhaseCommitBuilder(DataSource log) {
    this.log = log;
  }

  /**
   * Sets the name in logs.
   *
   * @param name by default {@code two-phase-commit}
   * @return this builder
   */
  public TwoPhaseCommitBuilder name(String name) {
    this.name = requireNonNull(name, "name");
    return this;
  }

  /**
   * Adds an unsharded database.
   *
   * @param participant a name that means the same database in all instances
   * @param pool the pool of one database, not a sharded data source
   * @return this builder
   */
  public TwoPhaseCommitBuilder participant(String participant, DataSource pool) {
    if (participants.putIfAbsent(participant, requireNonNull(pool, "pool")) != null) {
      throw new IllegalArgumentException("participant " + participant + " is added twice");
    }
    return this;
  }

  /**
   * Sets the time after which an undecided transaction may be rolled back by any instance. It also
   * limits each statement and the idle time between statements, which ends deadlocks across
   * databases.
   *
   * @param time by default 10 seconds
   * @return this builder
   */
  public TwoPhaseCommitBuilder timeout(Duration time) {
    timeout = SqlWaits.positive("timeout", time);
    return this;
  }

  /**
   * Disables the background thread that calls {@link TwoPhaseCommit#recover} every second. The
   * application must then call that method itself.
   *
   * @return this builder
   */
  public TwoPhaseCommitBuilder withoutRecovery() {
    recoveryInterval = null;
    return this;
  }

  /**
   * Adds all shards of a data source, which the work then reaches by {@link Branches#forKey}.
   *
   * @param dataSource its shards must be named differently from the other participants
   * @return this builder
   */
  public TwoPhaseCommitBuilder shards(ShardedDataSource dataSource) {
    shards = requireNonNull(dataSource, "dataSource");
    return this;
  }

  /**
   * Creates the tables of the log unless they exist, and starts the recovery.
   *
   * @return the coordinator
   * @throws SQLException if a database is unreachable or cannot prepare transactions
   */
  public TwoPhaseCommit build() throws SQLException {
    TwoPhaseCommit coordinator = new TwoPhaseCommit(this);
    coordinator.start(recoveryInterval);
    return coordinator;
  }
}
