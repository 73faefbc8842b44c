package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A step of a saga.
 *
 * @param branch the name of its row in the barrier, which a confirm shares with its try
 * @param compensation null for a confirm, which is retried instead
 * @param interval the time between the calls of an action that waits
 */
record Step(
    String name,
    String branch,
    WaitingAction action,
    @Nullable RemoteAction compensation,
    Duration interval) {
  /**
   * Prepares a step's transaction. The timeouts release the locks of work that hangs. The cursor
   * detects work that ends the transaction itself: a commit evaluates the cursor's invalid cast and
   * therefore fails, and a rollback destroys the cursor, so that closing it fails.
   */
  private static final String BEFORE_WORK =
      """
      SELECT set_config('statement_timeout', ?, true), set_config('idle_in_transaction_session_timeout', ?, true);
      DECLARE saga_step CURSOR WITH HOLD FOR SELECT ('a step must not commit ' || random())::int
      """;

  /** Fails if the work has ended the transaction, or has swallowed an error. */
  private static final String AFTER_WORK = "CLOSE saga_step";

  /** Returns an action that is done when it returns. */
  static WaitingAction immediate(RemoteAction action) {
    requireNonNull(action, "action");
    return call -> {
      action.run(call);
      return true;
    };
  }

  /** One of the checks of a {@link Barrier}, such as {@link Barrier#beginTry}. */
  interface BarrierCheck {
    boolean shouldRun(Connection connection, String branch) throws SQLException;
  }

  /** Runs a transaction in the database of a local step. */
  interface Location {
    <X extends Exception> void transact(SagaCall call, Jdbc.Work<Integer, X> work)
        throws SQLException, X;
  }

  /** A database that is not sharded. */
  record InDatabase(DataSource database) implements Location {
    @Override
    public <X extends Exception> void transact(SagaCall call, Jdbc.Work<Integer, X> work)
        throws SQLException, X {
      Jdbc.transaction(database, work);
    }
  }

  /** The shard that has a key at the time of each call. */
  record OnKey(ShardedDatabase shards, Function<SagaCall, ?> key) implements Location {
    OnKey {
      requireNonNull(shards, "shards");
      requireNonNull(key, "key");
    }

    @Override
    public <X extends Exception> void transact(SagaCall call, Jdbc.Work<Integer, X> work)
        throws SQLException, X {
      shards.<Integer, X>transaction(key.apply(call), work::run);
    }
  }

  /** Returns work that commits together with its row in the barrier. */
  static RemoteAction guarded(Location location, BarrierCheck check, LocalAction work) {
    requireNonNull(work, "action");
    return call ->
        location.transact(
            call,
            connection -> {
              if (check.shouldRun(connection, call.branch())) {
                String timeout =
                    Long.toString(SqlWaits.millisLeft(requireNonNull(Deadline.current())));
                Jdbc.update(connection, BEFORE_WORK, timeout, timeout);
                work.run(connection, call);
                Jdbc.update(connection, AFTER_WORK);
              }
              return Jdbc.update(connection, Jdbc.DURABLE); // The log is about to rely on it.
            });
  }
}
