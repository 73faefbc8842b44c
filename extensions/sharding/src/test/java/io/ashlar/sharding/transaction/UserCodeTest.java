package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.Databases.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.log.LogBus;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.sharding.jdbc.Jdbc;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** The limits on the user's code in sagas, two-phase commits and the inbox of {@code messaging}. */
@Tag("ci")
@Timeout(120)
class UserCodeTest {
  private static final List<Jdbc.Setter<Connection>> WAYS_TO_END_A_TRANSACTION =
      List.of(
          Connection::commit,
          Connection::rollback,
          c -> c.setAutoCommit(true),
          c -> Jdbc.update(c, "COMMIT"),
          c -> Jdbc.execute(c, "select 1; /* ; */ end"),
          c -> Jdbc.execute(c, "rollback and chain"),
          c -> Jdbc.execute(c, "prepare transaction 'own'"),
          c -> c.createStatement().addBatch("abort"),
          c -> c.createStatement().getConnection().commit(),
          c -> c.createStatement().executeQuery("select 1").getStatement().getConnection().commit(),
          c -> c.getMetaData().getConnection().commit(),
          c -> ((Connection) c.unwrap(PGConnection.class)).commit());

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
    connection.close();
    if (!way.equals("-1")) {
      WAYS_TO_END_A_TRANSACTION.get(Integer.parseInt(way)).applyTo(connection);
    }
  }

  @Test
  void allConnectionGuardsKeepTheUserFromEndingTheTransaction(@TempDir Path directory)
      throws SQLException {
    Schema.install(bank.east);
    int ways = WAYS_TO_END_A_TRANSACTION.size();
    try (Saga saga =
            Saga.builder(bank.east, "guarded")
                .step("work", bank.east, (c, call) -> work(c, call.id()), (c, call) -> {})
                .build();
        TwoPhaseCommit coordinator =
            TwoPhaseCommit.builder(bank.east).participant("east", bank.east).build();
        LogBus bus = LogBus.open(directory);
        Inbox inbox =
            Inbox.builder(bank.east, bus, "ways", "guarded")
                .maxAttempts(1)
                .build(String.class, (c, message) -> work(c, message.key()))) {
      for (int i = -1; i < ways; i++) {
        String way = Integer.toString(i);
        assertThat(saga.start(way, "").state())
            .as(way)
            .isEqualTo(i < 0 ? SagaState.COMPLETED : SagaState.COMPENSATED);
        assertThat(
                catchThrowable(
                        () -> coordinator.run(branches -> work(branches.connection("east"), way)))
                    == null)
            .as(way)
            .isEqualTo(i < 0);
        bus.send("ways", List.of(new Envelope(way, Map.of(), new byte[0])));
      }
      eventually(() -> assertThat(inbox.backlog().dead()).isEqualTo(ways));
      eventually(() -> assertThat(bank.balances()).isEqualTo("103 100"));
    }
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
