package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.jdbc.Jdbc;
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
  /** Returns an action that is done when it returns. */
  static WaitingAction immediate(RemoteAction action) {
    requireNonNull(action, "action");
    return call -> {
      action.run(call);
      return true;
    };
  }

  /** One of the checks of a {@link Barrier}, such as {@link Barrier#shouldTry}. */
  interface Question {
    boolean ask(Connection connection, String branch) throws SQLException;
  }

  /** Returns work that commits together with its row in the barrier. */
  static RemoteAction guarded(
      Function<SagaCall, DataSource> database, Question question, LocalAction work) {
    requireNonNull(work, "action");
    return call ->
        Jdbc.transaction(
            database.apply(call),
            connection -> {
              if (question.ask(connection, call.branch())) {
                LentConnection lent =
                    LentConnection.lend(connection, null, null, requireNonNull(Deadline.current()));
                work.run(lent, call);
                lent.reclaim();
              }
              return Jdbc.update(connection, Jdbc.DURABLE); // The log is about to rely on it.
            });
  }
}
