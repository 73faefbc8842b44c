package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.transaction.Bank.add;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@Tag("long")
class SagaTest {
  private static final Bank BANK = new Bank();
  private static final LocalAction DEBIT = (connection, call) -> add(connection, -30, 0);
  private static final LocalAction REFUND = (connection, call) -> add(connection, 30, 0);
  private static final RemoteAction NOTHING = call -> {};

  @BeforeEach
  void reset() throws SQLException {
    BANK.reset(100, 100);
  }

  @AfterAll
  static void stop() {
    BANK.close();
  }

  private static boolean ask(Step.BarrierCheck check, String branch) throws SQLException {
    return Jdbc.transaction(BANK.east, connection -> check.shouldRun(connection, branch));
  }

  private static SagaBuilder saga(String name) {
    return Saga.builder(BANK.west, name).backoff(Backoff.none()).maxAttempts(2).withoutRecovery();
  }

  @Test
  void repeatedCallsDoTheirWorkOnce() throws SQLException {
    assertThat(List.of(ask(Barrier::beginTry, "a"), ask(Barrier::beginTry, "a")))
        .containsExactly(true, false);
    assertThat(List.of(ask(Barrier::beginConfirm, "a"), ask(Barrier::beginConfirm, "a")))
        .containsExactly(true, false);
    assertThatThrownBy(() -> ask(Barrier::beginCancel, "a"))
        .hasMessageContaining("it was confirmed");
    ask(Barrier::beginTry, "b");
    assertThat(List.of(ask(Barrier::beginCancel, "b"), ask(Barrier::beginCancel, "b")))
        .containsExactly(true, false);
    assertThatThrownBy(() -> ask(Barrier::beginConfirm, "c")).hasMessageContaining("never tried");
    assertThatThrownBy(() -> Jdbc.with(BANK.east, c -> Barrier.beginTry(c, "d")))
        .hasMessageContaining("autoCommit");
    int purged = Jdbc.with(BANK.east, c -> Barrier.purge(c, Duration.ZERO));
    assertThat(purged).isGreaterThanOrEqualTo(2);
  }

  @Test
  void compensationBeforeItsStepDoesNothingAndPreventsTheStep() throws SQLException {
    assertThat(ask(Barrier::beginCancel, "overtaken")).isFalse();

    assertThatThrownBy(() -> ask(Barrier::beginTry, "overtaken"))
        .hasMessageContaining("it was cancelled");
  }

  @Test
  void failedCompensationDoesNotHideWhyTheSagaTurnedBack() throws SQLException {
    AtomicBoolean isDown = new AtomicBoolean(true);
    RemoteAction release =
        call -> {
          if (isDown.get()) {
            throw new IllegalStateException("down");
          }
        };
    RemoteAction charge =
        call -> {
          throw new IllegalArgumentException("card declined");
        };
    try (Saga saga =
        saga("reason")
            .remoteStep("reserve", NOTHING, release)
            .remoteStep("charge", charge, NOTHING)
            .build()) {
      SagaStatus waiting = saga.start("order", "");
      isDown.set(false);
      saga.recover();
      SagaStatus ended = saga.status("order").orElseThrow();

      assertThat(waiting.state()).isEqualTo(SagaState.COMPENSATING);
      assertThat(waiting.failure()).contains("charge", "card declined");
      assertThat(waiting.compensationFailure()).contains("reserve", "down");
      assertThat(ended.state()).isEqualTo(SagaState.COMPENSATED);
      assertThat(ended.failure()).isEqualTo(waiting.failure());
    }
  }

  @Test
  void enlistedSagaExistsOnlyIfItsTransactionCommits() throws SQLException {
    try (Saga saga = saga("enlisted").step("debit", BANK.east, DEBIT, REFUND).build();
        Connection connection = BANK.west.getConnection()) {
      connection.setAutoCommit(false);
      saga.enlist(connection, "rolled back", "");
      connection.rollback();
      assertThat(saga.enlist(connection, "run", "")).isTrue();
      assertThat(saga.enlist(connection, "run", "")).isFalse();
      saga.enlist(connection, "forgotten", "");
      connection.commit();

      assertThatThrownBy(() -> saga.run("rolled back")).hasMessageContaining("has no saga");
      assertThat(saga.run("run").state()).isEqualTo(SagaState.COMPLETED);
      assertThat(saga.run("run").state()).isEqualTo(SagaState.COMPLETED);
      eventually(() -> assertThat(saga.recover()).isOne());
    }
    assertThat(BANK.balances()).isEqualTo("40 100");
  }

  @Test
  void waitingStepUsesNoAttemptsAndContinuesWhenItIsWoken() throws SQLException {
    AtomicInteger calls = new AtomicInteger();
    WaitingAction fourthCall = call -> calls.incrementAndGet() == 4;
    try (Saga saga =
        saga("waiting").waitingStep("pay", Duration.ofDays(1), fourthCall, NOTHING).build()) {
      assertThat(saga.start("1", "").state()).isEqualTo(SagaState.RUNNING);
      assertThat(saga.recover()).isZero();

      for (int i = 0; i < 3; i++) {
        assertThat(wake(saga)).isTrue();
        assertThat(saga.recover()).isOne();
      }

      assertThat(saga.status("1").orElseThrow().state()).isEqualTo(SagaState.COMPLETED);
      assertThat(wake(saga)).isFalse();
    }
  }

  @Test
  void wakeUpDuringTheWaitingStepIsNotLost() throws SQLException {
    List<Saga> self = new ArrayList<>();
    WaitingAction overtaken = call -> self.isEmpty() || !wake(self.remove(0));
    try (Saga saga =
        saga("overtaken").waitingStep("pay", Duration.ofDays(1), overtaken, NOTHING).build()) {
      self.add(saga);

      assertThat(saga.start("1", "").state()).isEqualTo(SagaState.RUNNING);

      assertThat(saga.recover()).isOne();
      assertThat(saga.status("1").orElseThrow().state()).isEqualTo(SagaState.COMPLETED);
    }
  }

  private static boolean wake(Saga saga) throws SQLException {
    return Jdbc.transaction(BANK.west, connection -> saga.wake(connection, "1"));
  }

  @Test
  void rejectedCallIsRetriedInsteadOfCompensated() throws SQLException {
    RemoteAction overloaded =
        call -> {
          throw new CallRejectedException("stock", "the circuit is open", 0);
        };
    try (Saga saga = saga("rejected").remoteStep("reserve", overloaded, NOTHING).build()) {
      assertThat(saga.start("1", "").state()).isEqualTo(SagaState.RUNNING);
    }
  }

  @Test
  void slowInstanceCannotActAfterAnotherHasCompensated() throws SQLException {
    RemoteAction fails =
        call -> {
          throw new IllegalStateException("no");
        };
    try (Saga other =
            saga("slow")
                .remoteStep("wait", NOTHING, NOTHING)
                .step("debit", BANK.east, DEBIT, REFUND)
                .remoteStep("last", fails, NOTHING)
                .build();
        Saga slow =
            saga("slow")
                .lease(Duration.ofMillis(1))
                .remoteStep(
                    "wait", call -> eventually(() -> assertThat(other.recover()).isOne()), NOTHING)
                .step("debit", BANK.east, DEBIT, REFUND)
                .remoteStep("last", NOTHING, NOTHING)
                .build()) {
      assertThat(slow.start("1", "").state()).isEqualTo(SagaState.COMPENSATED);
    }
    assertThat(BANK.balances()).isEqualTo("100 100");
  }

  @Test
  void compensationThatKeepsFailingIsReportedAndResumedByHand() throws SQLException {
    AtomicBoolean broken = new AtomicBoolean(true);
    List<SagaStatus> reported = new ArrayList<>();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (Saga saga =
        saga("stuck")
            .step("debit", BANK.east, DEBIT, REFUND)
            .remoteReservation(
                "ship",
                call -> {
                  throw new IOException("timed out");
                },
                NOTHING,
                call -> assertThat(broken).isFalse())
            .onStuck(status -> assertThat(reported.add(status)).isFalse())
            .build()) {
      ShardingMetrics.of(saga).bindTo(registry);
      assertThat(saga.start("1", "").state()).as("waits for a retry").isEqualTo(SagaState.RUNNING);
      saga.recover();

      assertThat(saga.listUnfinished(9))
          .isEqualTo(reported)
          .extracting(SagaStatus::step)
          .containsExactly("ship");
      assertThat(BANK.balances()).isEqualTo("70 100");
      broken.set(false);
      assertThat(saga.resume("1").state()).isEqualTo(SagaState.COMPENSATED);
      assertThat(BANK.balances()).isEqualTo("100 100");
      assertThat(registry.getMeters())
          .extracting(meter -> meter.measure().iterator().next().getValue())
          .containsExactlyInAnyOrder(0.0, 0.0, 1.0, 1.0);
      assertThatThrownBy(() -> saga.resume("1")).hasMessageContaining("Only a stuck saga");
      assertThatThrownBy(() -> saga.resume("2")).hasMessageContaining("no saga 2");
      assertThatThrownBy(() -> saga.start("1", "other")).hasMessageContaining("another payload");
    }
  }

  @Test
  void stepThatCommitsOrSwallowsAnErrorFails() throws SQLException {
    List<LocalAction> steps =
        List.of(
            (connection, call) -> connection.commit(),
            (connection, call) -> connection.rollback(),
            (connection, call) -> connection.setAutoCommit(true),
            (connection, call) -> catchThrowable(() -> add(connection, 1_000, 0)));
    for (int i = 0; i < steps.size(); i++) {
      try (Saga saga =
          saga("misbehaving")
              .retryIf(e -> e.getCause().getCause().getCause() == e)
              .step("debit", BANK.east, DEBIT, REFUND)
              .step("credit", BANK.west, steps.get(i), DEBIT)
              .build()) {
        assertThat(saga.start("" + i, "").state()).isEqualTo(SagaState.COMPENSATED);
      }
    }
    assertThat(BANK.balances()).isEqualTo("100 100");
  }

  @Test
  void backgroundThreadRetriesAConfirmAndForgetsEndedSagas() throws SQLException {
    AtomicInteger confirms = new AtomicInteger();
    try (Saga saga =
        Saga.builder(BANK.west, "background")
            .backoff(Backoff.none())
            .retention(Duration.ofMillis(1))
            .step("debit", BANK.east, DEBIT, REFUND)
            .remoteReservation(
                "seat",
                NOTHING,
                call -> assertThat(confirms.incrementAndGet()).isEqualTo(2),
                NOTHING)
            .build()) {
      saga.start("1", "");

      eventually(() -> assertThat(saga.status("1")).isEmpty());
      assertThat(saga.stats().completed()).isOne();
      assertThat(saga).hasToString("Saga[background, [debit, seat, confirm seat]]");
    }
  }

  @Test
  void optionsAreChecked() {
    assertThatThrownBy(saga("empty")::build).hasMessageContaining("no step");
    assertThatThrownBy(() -> saga("x").maxAttempts(0)).hasMessageContaining("maxAttempts=0");
    assertThatThrownBy(
            () -> saga("x").remoteStep("a", NOTHING, NOTHING).remoteStep("a", NOTHING, NOTHING))
        .hasMessageContaining("twice");
  }
}
