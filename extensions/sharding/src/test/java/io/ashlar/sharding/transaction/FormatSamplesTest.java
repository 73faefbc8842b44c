package io.ashlar.sharding.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.PostgresDump;
import io.ashlar.sharding.Databases;
import io.ashlar.sharding.jdbc.Jdbc;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  @AutoClose private final Databases databases = new Databases();
  @TempDir Path directory;

  private final HikariDataSource database = databases.create();
  private final List<String> effects = new CopyOnWriteArrayList<>();

  @BeforeEach
  void restore() throws Exception {
    FormatSample.extract("sagas-cb6c7eed1.zip", directory, this::record);
    PostgresDump.restore(directory.resolve("dump.sql"), database.getJdbcUrl());
    // The outcome must depend neither on the age of the sample nor on this machine's clock.
    Databases.update(database, "UPDATE ashlar_sharding.saga SET due = now(), started = now()");
  }

  @Test
  void runningSagasContinueAtTheirStep() throws SQLException {
    try (Saga saga = saga(FormatSamplesTest::approveUnlessDeclined, call -> {})) {
      assertThat(saga.recover()).isEqualTo(2);

      assertThat(effects)
          .containsExactlyInAnyOrder(
              "confirm approved 20", "cancel declined 30", "refund declined 30");
      assertThat(saga.status("approved").orElseThrow().state()).isEqualTo(SagaState.COMPLETED);
      assertThat(saga.status("declined").orElseThrow().state()).isEqualTo(SagaState.COMPENSATED);
    }
  }

  @Test
  void completedSagaDoesNotRunAgain() throws SQLException {
    try (Saga saga = saga(call -> true, call -> {})) {
      assertThat(saga.start("completed", "10").state()).isEqualTo(SagaState.COMPLETED);
      assertThat(effects).isEmpty();
    }
  }

  @Test
  void stuckSagaResumesItsCompensation() throws SQLException {
    try (Saga saga = saga(call -> true, call -> {})) {
      SagaStatus stuck = saga.status("stuck").orElseThrow();
      assertThat(stuck.step()).isEqualTo("approve");
      assertThat(stuck.failure()).contains("it is declined");
      assertThat(stuck.compensationFailure()).contains("the service is down");

      assertThat(saga.resume("stuck").state()).isEqualTo(SagaState.COMPENSATED);
      assertThat(effects).containsExactly("cancel stuck 40", "refund stuck 40");
    }
  }

  @Test
  void barrierRemembersHowItsBranchesHaveEnded() throws SQLException {
    boolean confirmsAgain =
        Jdbc.transaction(database, connection -> Barrier.beginConfirm(connection, "confirmed"));

    assertThat(confirmsAgain).isFalse();
    assertThatThrownBy(() ->
            Jdbc.transaction(database, connection -> Barrier.beginTry(connection, "cancelled")))
        .hasMessageContaining("cannot be tried");
  }

  private static boolean approveUnlessDeclined(SagaCall call) {
    if (Set.of("declined", "stuck").contains(call.id())) {
      throw new IllegalStateException("it is declined");
    }
    return true;
  }

  private void record() throws Exception {
    try (Saga saga = saga(call -> false, call -> {})) {
      saga.start("approved", "20");
      saga.start("declined", "30");
    }
    RemoteAction failing =
        call -> {
          throw new IllegalStateException("the service is down");
        };
    try (Saga saga = saga(FormatSamplesTest::approveUnlessDeclined, failing)) {
      saga.start("completed", "10");
      saga.start("stuck", "40");
    }
    Jdbc.transaction(
        database,
        connection -> {
          Barrier.beginTry(connection, "confirmed");
          Barrier.beginConfirm(connection, "confirmed");
          return Barrier.beginCancel(connection, "cancelled");
        });
    PostgresDump.write(database.getJdbcUrl(), directory.resolve("dump.sql"));
  }

  private Saga saga(WaitingAction approve, RemoteAction withdraw) throws SQLException {
    return Saga.builder(database, "booking")
        .step("pay", database, effect("debit"), effect("refund"))
        .reservation("seat", database, effect("reserve"), effect("confirm"), effect("cancel"))
        .waitingStep("approve", Duration.ofDays(1), approve, withdraw)
        .maxAttempts(1)
        .withoutRecovery()
        .build();
  }

  private LocalAction effect(String name) {
    return (connection, call) -> effects.add(name + " " + call.id() + " " + call.payload());
  }
}
