package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.generated.StoredCells;
import io.ashlar.kv.topology.Topology;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An update that has lost twice gets its turn, at a bounded cost to other calls. Each test begins,
 * in virtual time, when the function of such an update has started its third run.
 */
class LosingUpdateTest {
  private static final int FUNCTION_MILLIS = 300;

  /** Enough for any call or stop that does not wait for the function. */
  private static final int MOMENT_MILLIS = FUNCTION_MILLIS / 2;

  private final Simulation simulation = SimulatedNodes.simulation(1);
  private final SimulatedNodes nodes = new SimulatedNodes(simulation, 3, BucketStorage.MEMORY);

  private String proposer;
  private String rival;
  private String loser;
  private CompletableFuture<String> slowUpdate;
  private int runs;

  @BeforeEach
  void loseTwice() {
    nodes.hasSlowFunctions = true;
    nodes.isClosable = true;
    nodes.form();
    nodes.call("n0", at -> at.conditional().putAsync("key", "")).join();
    nodes.await("all agree", nodes::haveConverged);
    Topology topology = nodes.topology();
    List<Integer> replicas = StoredCells.replicasOf(topology, "conditional", "key").current();
    proposer = topology.nameOf(replicas.get(0));
    rival = topology.nameOf(replicas.get(1));
    loser = topology.nameOf(replicas.get(2));

    slowUpdate = nodes.begin(loser, at -> at.conditional().updateAsync("key", this::appendSlowly));
    awaitRun(1);
    append("a ");
    awaitRun(2);
    append("b ");
    awaitRun(3);
  }

  @AfterEach
  void release() {
    nodes.release();
  }

  private String appendSlowly(String old) {
    runs++;
    nodes.spend(Duration.ofMillis(FUNCTION_MILLIS));
    return old + "slow ";
  }

  private void awaitRun(int number) {
    assertThat(simulation.runUntil(() -> runs == number, Duration.ofSeconds(1))).isTrue();
  }

  private CompletableFuture<String> append(String suffix) {
    return nodes.begin(rival, at -> at.conditional().updateAsync("key", old -> old + suffix));
  }

  private void runFor(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  @Test
  void rivalWaitsForTheThirdAttempt() {
    CompletableFuture<String> quickUpdate = append("c");

    runFor(FUNCTION_MILLIS + MOMENT_MILLIS);

    assertThat(slowUpdate).isCompletedWithValue("a b slow ");
    assertThat(quickUpdate).isCompletedWithValue("a b slow c");
  }

  @Test
  void writeThatCannotWaitLongEnoughFailsWithoutEffect() {
    Deadline deadline =
        Deadline.after(Duration.ofMillis(100), simulation.node(rival).clock().ticker());
    CompletableFuture<Void> put =
        nodes.begin(rival, at -> deadline.call(() -> at.conditional().putAsync("key", "put")));

    runFor(FUNCTION_MILLIS + MOMENT_MILLIS);

    assertThatThrownBy(() -> put.getNow(null)).hasCauseInstanceOf(OverloadedException.class);
    assertThat(nodes.call(rival, at -> at.conditional().getAsync("key")))
        .isCompletedWithValue("a b slow ");
  }

  @Test
  void readsAndOtherKeysDoNotWait() {
    CompletableFuture<String> quickUpdate = append("c");
    CompletableFuture<String> read = nodes.begin(rival, at -> at.conditional().getAsync("key"));
    List<CompletableFuture<Boolean>> otherKeys =
        List.of("k", "l", "m", "n", "o", "p").stream()
            .map(key -> nodes.begin(rival, at -> at.conditional().putIfAbsentAsync(key, "")))
            .toList();

    runFor(MOMENT_MILLIS);

    assertThat(read).isCompletedWithValue("a b ");
    assertThat(otherKeys).allSatisfy(write -> assertThat(write).isCompletedWithValue(true));
    assertThat(quickUpdate).isNotDone();
  }

  @Test
  void rivalWaitsForADeadLoserOnlyTwiceAsLongAsItsFunctionTook() {
    simulation.node(loser).crash(CrashKind.PROCESS_KILL);
    CompletableFuture<String> quickUpdate = append("c");

    runFor(2 * FUNCTION_MILLIS + MOMENT_MILLIS);

    assertThat(quickUpdate).isCompletedWithValue("a b c");
  }

  @Test
  void plannedStopOfTheProposerDoesNotWait() {
    CompletableFuture<String> quickUpdate = append("c");
    runFor(20);

    CompletableFuture<?> stop = nodes.beginClose(proposer);
    runFor(MOMENT_MILLIS);

    assertThat(stop).isCompleted();
    assertThat(quickUpdate).isCompletedWithValue("a b c");
  }

  @Test
  void proposerForgetsALoserThatNeverReturns() {
    simulation.node(loser).crash(CrashKind.PROCESS_KILL);
    assertThat(isProposerBusy()).isTrue();

    runFor(1_500);

    assertThat(isProposerBusy()).isFalse();
  }

  /** A coordinator is busy for as long as its proposer remembers any loser. */
  private boolean isProposerBusy() {
    return Internals.runtimeOf(nodes.incarnation(proposer).store()).coordinator().isBusy();
  }
}
