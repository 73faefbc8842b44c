package io.ashlar.sharding.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Three-phase commit (Skeen, 1981), and why Ashlar has it only here.
 *
 * <p>A round of "pre-commit" between the votes and the commit lets participants decide without the
 * coordinator: after a timeout they ask each other, and commit if any has pre-committed. That ends
 * the blocking of two-phase commit, provided that silence means death. In a partition it does not.
 */
class ThreePhaseCommitTest {
  private static final List<String> PARTICIPANTS = List.of("a", "b");

  private enum State {
    VOTED,
    PRE_COMMITTED,
    COMMITTED,
    ABORTED
  }

  private final Simulation simulation = Simulation.of(1);
  private final Map<String, State> states = new TreeMap<>();

  private void start() {
    PARTICIPANTS.forEach(name -> simulation.addNode(name, this::participant));
    simulation.addNode("coordinator", this::coordinator);
    simulation.network().slow("coordinator", "b", 5);
  }

  private void coordinator(SimulatedNode node) {
    AtomicInteger replies = new AtomicInteger();
    node.onMessage((from, reply) -> {
      if (replies.incrementAndGet() % PARTICIPANTS.size() == 0) {
        broadcast(
            node, replies.get() == PARTICIPANTS.size() ? State.PRE_COMMITTED : State.COMMITTED);
      }
    });
    node.executor().schedule(() -> broadcast(node, State.VOTED), 1, TimeUnit.MILLISECONDS);
  }

  private void participant(SimulatedNode node) {
    node.onMessage((from, message) -> {
      State state = State.values()[message[0]];
      if (!isDecided(node)) {
        states.merge(node.name(), state, (old, next) -> old.compareTo(next) > 0 ? old : next);
      }
      if (from.equals("coordinator") && state != State.COMMITTED) {
        node.send(from, message);
      }
    });
    // The termination protocol: exchange the states, and then decide by the most advanced.
    node.executor().schedule(() -> broadcast(node, states.get(node.name())), 10, TimeUnit.SECONDS);
    node.executor()
        .schedule(
            () ->
                states.compute(
                    node.name(),
                    (name, state) -> state == State.VOTED ? State.ABORTED : State.COMMITTED),
            20,
            TimeUnit.SECONDS);
  }

  private boolean isDecided(SimulatedNode node) {
    return states.getOrDefault(node.name(), State.VOTED).compareTo(State.COMMITTED) >= 0;
  }

  private static void broadcast(SimulatedNode node, State state) {
    PARTICIPANTS.stream()
        .filter(to -> !to.equals(node.name()))
        .forEach(to -> node.send(to, new byte[] {(byte) state.ordinal()}));
  }

  /** Runs until only a has pre-committed: the message to b is lost with the coordinator. */
  private void loseTheCoordinatorBetweenTwoPreCommits() {
    start();
    simulation.runUntil(() -> states.size() == PARTICIPANTS.size(), Duration.ofSeconds(5));
    simulation.network().partitionOneWay(List.of("coordinator"), List.of("b"));
    simulation.runUntil(() -> states.get("a") == State.PRE_COMMITTED, Duration.ofSeconds(4));
    simulation.node("coordinator").crash(CrashKind.values()[0]);
    assertThat(states).containsEntry("a", State.PRE_COMMITTED).containsEntry("b", State.VOTED);
  }

  @Test
  void commitsWithoutFaults() {
    start();
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(states.values()).containsExactly(State.COMMITTED, State.COMMITTED);
  }

  @Test
  void participantsAgreeWithoutTheCoordinator() {
    loseTheCoordinatorBetweenTwoPreCommits();
    simulation.runFor(Duration.ofSeconds(30));

    assertThat(states.values()).containsExactly(State.COMMITTED, State.COMMITTED);
  }

  @Test
  void partitionMakesOneCommitAndTheOtherAbort() {
    loseTheCoordinatorBetweenTwoPreCommits();
    simulation.network().partition(List.of("a"), List.of("b"));
    simulation.runFor(Duration.ofSeconds(30));

    assertThat(states.values()).containsExactly(State.COMMITTED, State.ABORTED);
  }
}
