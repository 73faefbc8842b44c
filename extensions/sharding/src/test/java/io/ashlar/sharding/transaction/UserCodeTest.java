package io.ashlar.sharding.transaction;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The limits on the user's code in the steps of a saga. */
@Tag("long")
@Timeout(120)
class UserCodeTest {
  private interface Ending {
    void applyTo(Connection connection) throws SQLException;
  }

  private static final List<Ending> WAYS_TO_END_A_TRANSACTION =
      List.of(
          Connection::commit,
          Connection::rollback,
          c -> c.setAutoCommit(true),
          c -> Jdbc.update(c, "COMMIT"),
          Connection::close);

  private final Bank bank = new Bank();

  @AfterEach
  void close() {
    bank.close();
  }

  /** Writes, and then misbehaves in one way. The index -1 does only what is allowed. */
  private static void work(Connection connection, String way) throws SQLException {
    Bank.add(connection, 1, 0);
    connection.setAutoCommit(connection.getAutoCommit());
    Jdbc.execute(connection, "savepoint s; select ';commit'; rollback to s");
    if (!way.equals("-1")) {
      WAYS_TO_END_A_TRANSACTION.get(Integer.parseInt(way)).applyTo(connection);
    }
  }

  @Test
  void stepThatEndsItsTransactionFailsWithoutAnEffect() throws SQLException {
    try (Saga saga =
        Saga.builder(bank.east, "guarded")
            .step("work", bank.east, (c, call) -> work(c, call.id()), (c, call) -> {})
            .build()) {
      for (int way = -1; way < WAYS_TO_END_A_TRANSACTION.size(); way++) {
        assertThat(saga.start(Integer.toString(way), "").state())
            .as("way %s", way)
            .isEqualTo(way < 0 ? SagaState.COMPLETED : SagaState.COMPENSATED);
      }
    }
    assertThat(bank.balances()).isEqualTo("101 100");
  }

  @Test
  void hangingStepStopsNoOtherSagaAndIsReportedAsOverdue() throws SQLException {
    CompletableFuture<Void> never = new CompletableFuture<>();
    RemoteAction action =
        call -> {
          if (call.id().equals("hangs")) {
            never.join();
          }
        };
    SagaBuilder builder = Saga.builder(bank.east, "calls").remoteStep("call", action, call -> {});
    try (Saga saga =
        builder
            .lease(Duration.ofMillis(100))
            .stepTimeout(Duration.ofHours(1))
            .overdueAfter(Duration.ofMillis(1))
            .build()) {
      Jdbc.with(bank.east, c -> saga.enlist(c, "hangs", "") && saga.enlist(c, "other", ""));

      eventually(() -> assertThat(saga.stats()).isEqualTo(new SagaStats(1, 0, 0, 1)));
      never.complete(null);
    }
  }

  @Test
  void stepThatExceedsItsTimeoutLosesItsLocksAndIsCompensated() throws SQLException {
    CompletableFuture<Void> never = new CompletableFuture<>();
    LocalAction hanging =
        (connection, call) -> {
          Bank.add(connection, 1, 0);
          never.join();
        };
    try (Saga saga =
        Saga.builder(bank.east, "slow")
            .step("hang", bank.east, hanging, (c, call) -> {})
            .stepTimeout(Duration.ofMillis(500))
            .retryIf(failure -> false)
            .build()) {
      saga.start("1", "");

      eventually(() ->
          assertThat(saga.status("1").orElseThrow().state()).isEqualTo(SagaState.COMPENSATED));
      assertThat(bank.balances()).isEqualTo("100 100");
    } finally {
      never.complete(null);
    }
  }
}
