package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What callers learn when nodes are slow, cut off, or wrong about the time. */
class OutcomesTest {
  private final Simulation simulation =
      Simulation.builder(1).disk(node -> CrashFileSystem.create()).build();

  private SimulatedNodes start(int size) {
    SimulatedNodes nodes =
        new SimulatedNodes(simulation, size, BucketOptions.ofDefaults(), BucketStorage.MEMORY);
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(5))).isTrue();
    simulation.runFor(Duration.ofSeconds(1));
    return nodes;
  }

  /** Makes a call in a node's thread and returns its future when it is done. */
  private <T> CompletableFuture<T> call(
      SimulatedNodes nodes,
      String name,
      Function<SimulatedNodes.Incarnation, CompletableFuture<T>> call) {
    List<CompletableFuture<T>> result = new ArrayList<>();
    nodes.execute(name, () -> result.add(call.apply(nodes.incarnation(name))));
    assertThat(
            simulation.runUntil(
                () -> !result.isEmpty() && result.get(0).isDone(), Duration.ofSeconds(10)))
        .isTrue();
    return result.get(0);
  }

  private static Throwable failure(CompletableFuture<?> future) {
    return future.handle((value, thrown) -> thrown.getCause()).join();
  }

  @Test
  void writeThatTooFewReplicasAcknowledgeIsUncertain() {
    SimulatedNodes nodes = start(3);
    simulation.node("n1").pause();
    simulation.node("n2").pause();

    Throwable failure =
        failure(call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "v")));

    assertThat(failure)
        .isInstanceOfSatisfying(
            UnknownWriteOutcomeException.class,
            e -> {
              assertThat(e.acknowledged()).isEqualTo(1);
              assertThat(e.required()).isEqualTo(2);
            })
        .hasMessageContaining("1 of 2 required replicas have acknowledged the write within 3.")
        .hasMessageContaining("read the key, or repeat the write");

    simulation.node("n1").resume();
    simulation.node("n2").resume();
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(call(nodes, "n1", incarnation -> incarnation.last().getAsync("k")).join())
        .isEqualTo("v");
  }

  @Test
  void silentNodesAreNotWaitedForAgain() {
    SimulatedNodes nodes = start(3);
    simulation.node("n1").pause();
    simulation.node("n2").pause();
    simulation.runFor(Duration.ofSeconds(3));

    Throwable failure = failure(call(nodes, "n0", incarnation -> incarnation.last().getAsync("k")));

    assertThat(failure)
        .isInstanceOf(NotEnoughReplicasException.class)
        .hasMessageContaining("n1 (silent)");
  }

  @Test
  void readAsksAnotherReplicaIfOneIsSlow() {
    SimulatedNodes nodes = start(3);
    call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "v")).join();
    simulation.node("n1").pause();
    Duration before = simulation.elapsed();

    assertThat(call(nodes, "n0", incarnation -> incarnation.last().getAsync("k")).join())
        .isEqualTo("v");
    assertThat(simulation.elapsed().minus(before)).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void nodeWithAWrongClockWritesNothing() {
    SimulatedNodes nodes = start(3);
    simulation.node("n0").clock().jump(Duration.ofHours(1));

    Throwable failure =
        failure(call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "v")));

    assertThat(failure)
        .isInstanceOf(ClockSkewException.class)
        .hasMessageContaining("correct the clock");
    assertThat(call(nodes, "n1", incarnation -> incarnation.last().putAsync("k", "v")))
        .isCompleted();

    simulation.node("n0").clock().jump(Duration.ofHours(-1));
    assertThat(call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "w")))
        .isCompleted();
  }

  /** Nodes with a correct clock gave their writes to that replica, and reported its failure. */
  @Test
  void writeIsGivenToAnotherReplicaIfOneHasAWrongClock() {
    SimulatedNodes nodes = start(5);
    simulation.node("n0").clock().jump(Duration.ofHours(1));

    for (int i = 0; i < 100; i++) {
      String key = "k" + i / 4;
      String name = "n" + (1 + i % 4);
      assertThat(call(nodes, name, incarnation -> incarnation.last().putAsync(key, "v")))
          .isCompleted();
    }
  }

  @Test
  void callsBeyondTheLimitAreRejected() {
    SimulatedNodes nodes = start(3);
    List<CompletableFuture<?>> calls = new ArrayList<>();

    nodes.execute(
        "n0",
        () -> {
          for (int i = 0; i < 65; i++) {
            calls.add(nodes.incarnation("n0").last().putAsync("k" + i, "v"));
          }
        });
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(calls.subList(0, 64)).allMatch(call -> !call.isCompletedExceptionally());
    assertThat(failure(calls.get(64)))
        .isInstanceOfSatisfying(
            OverloadedException.class, e -> assertThat(e.retryAfter()).isPositive());
  }

  @Test
  void nodeThatIsNoReplicaGivesWritesToOne() {
    SimulatedNodes nodes = start(5);
    for (int i = 0; i < 5; i++) {
      String value = "v" + i;
      call(nodes, "n" + i, incarnation -> incarnation.last().putAsync("k", value)).join();
      assertThat(call(nodes, "n0", incarnation -> incarnation.last().getAsync("k")).join())
          .isEqualTo(value);
    }
    simulation.node("n1").pause();
    simulation.node("n2").pause();
    simulation.node("n3").pause();
    simulation.node("n4").pause();

    List<Throwable> failures = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String key = "k" + i;
      CompletableFuture<?> call =
          call(nodes, "n0", incarnation -> incarnation.last().putAsync(key, "v"));
      failures.add(failure(call));
    }
    assertThat(failures).allMatch(failure -> failure instanceof KvException);
  }

  /** A cash machine that is cut off from its bank either rejects, or overdraws the account. */
  @Test
  void cashMachineThatIsCutOffRejectsOrOverdraws() {
    SimulatedNodes nodes = start(3);
    call(nodes, "n0", incarnation -> incarnation.last().putAsync("balance", "100")).join();
    simulation.runFor(Duration.ofSeconds(1));
    simulation.network().partition(List.of("n2"), List.of("n0", "n1"));
    simulation.runFor(Duration.ofSeconds(10));

    // The bank pays out everything.
    call(nodes, "n0", incarnation -> incarnation.last().putAsync("balance", "0")).join();

    Throwable rejection =
        failure(call(nodes, "n2", incarnation -> incarnation.last().getAsync("balance")));
    assertThat(rejection).isInstanceOf(NotEnoughReplicasException.class);
    String seen =
        call(nodes, "n2", incarnation -> incarnation.last().withQuorums(1, 1).getAsync("balance"))
            .join();
    assertThat(seen).as("what a machine sees that must not reject").isEqualTo("100");
  }

  @Test
  void nodeWithoutItsDataDoesNotReadBeforeItHasCopiedIt() {
    SimulatedNodes nodes = start(3);
    call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "v")).join();
    simulation.node("n1").crash(CrashKind.POWER_LOSS);
    simulation.network().partition(List.of("n1"), List.of("n0"));
    simulation.node("n1").restart();
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(nodes.node(1).catchUp.isReadable()).isFalse();
    assertThat(
            call(nodes, "n1", incarnation -> incarnation.last().withQuorums(1, 1).getAsync("k"))
                .join())
        .as("answer of another replica")
        .isEqualTo("v");

    simulation.network().heal();
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(10))).isTrue();
    assertThat(
            call(nodes, "n1", incarnation -> incarnation.last().withQuorums(1, 1).getAsync("k"))
                .join())
        .isEqualTo("v");
  }

  /** The node skipped all versions as being from the future, and answered reads without them. */
  @Test
  void nodeWithASlowClockCopiesWhatItHasLost() {
    SimulatedNodes nodes = start(3);
    call(nodes, "n0", incarnation -> incarnation.last().putAsync("k", "v")).join();
    simulation.node("n1").crash(CrashKind.POWER_LOSS);
    simulation.node("n1").clock().jump(Duration.ofHours(-1));
    simulation.node("n1").restart();
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(10))).isTrue();

    assertThat(
            call(nodes, "n1", incarnation -> incarnation.last().withQuorums(1, 1).getAsync("k"))
                .join())
        .isEqualTo("v");
    assertThat(nodes.node(1).coordinator.clock.latest()).isZero();
  }

  /** Starts three nodes, and restarts the first one so that it waits for the others. */
  private SimulatedNodes restartAlone() {
    SimulatedNodes nodes = start(3);
    simulation.network().partition(List.of("n0"), List.of("n1", "n2"));
    do {
      simulation.node("n0").crash(CrashKind.PROCESS_KILL);
      simulation.node("n0").restart();
      simulation.runUntil(() -> nodes.incarnation("n0") != null, Duration.ofSeconds(1));
    } while (nodes.incarnation("n0").node().runtime().settings().startupWait().isZero());
    return nodes;
  }

  @Test
  void heldWriteIsNotSentAfterItsDeadline() {
    SimulatedNodes nodes = restartAlone();
    AtomicLong ticker = new AtomicLong();
    Deadline deadline = Deadline.after(Duration.ofMinutes(1), ticker::get);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    nodes.execute(
        "n0",
        () -> calls.add(deadline.call(() -> nodes.incarnation("n0").last().putAsync("k", "v"))));
    simulation.runFor(Duration.ofMillis(10));

    ticker.set(Duration.ofMinutes(1).toNanos());
    simulation.network().heal();
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(calls.get(0)).isCompletedExceptionally();
    assertThat(failure(calls.get(0))).isInstanceOf(DeadlineExceededException.class);
    assertThat(call(nodes, "n1", incarnation -> incarnation.last().getAsync("k")).join()).isNull();
  }

  /** The call waited three seconds for the other nodes, and only then did its time begin. */
  @Test
  void callThatWaitsForTheStartOfTheClusterEndsAtItsDeadline() {
    SimulatedNodes nodes = restartAlone();
    Duration before = simulation.elapsed();
    Deadline deadline =
        Deadline.after(Duration.ofMillis(100), simulation.node("n0").clock().ticker());

    CompletableFuture<?> call =
        call(
            nodes, "n0", incarnation -> deadline.call(() -> incarnation.last().putAsync("k", "v")));

    assertThat(simulation.elapsed().minus(before)).isLessThan(Duration.ofMillis(200));
    assertThat(failure(call)).isInstanceOf(DeadlineExceededException.class);
    assertThat(nodes.incarnation("n0").node().runtime().inFlight()).isZero();
  }
}
