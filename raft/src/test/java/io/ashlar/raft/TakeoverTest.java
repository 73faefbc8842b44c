package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long a cluster commits nothing after its leader was killed, in virtual time. */
@Tag("long")
class TakeoverTest {
  private static final int SEEDS = 50;

  @Test
  void failoverTakesATenthOfASecondAfterTheLeaderIsKilled() {
    List<Duration> pauses = pauses(LinkConditions.ofDefaults());

    assertThat(pauses.get(SEEDS / 2)).isLessThan(Duration.ofMillis(100));
    assertThat(pauses.get(SEEDS - 1)).isLessThan(Duration.ofMillis(300));
  }

  /**
   * On a machine with too few processors, each step of an election takes some milliseconds more. So
   * both followers stand for election before they hear from each other. They must not divide the
   * votes.
   */
  @Test
  void busyMachinesElectALeaderInTheFirstAttempt() {
    Latency busy = Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(30));

    List<Duration> pauses = pauses(LinkConditions.ofDefaults().withLatency(busy));

    assertThat(pauses.get(SEEDS - 1)).isLessThan(Duration.ofMillis(300));
  }

  private static List<Duration> pauses(LinkConditions network) {
    List<Duration> pauses = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      pauses.add(new Run(seed, network).pause());
    }
    pauses.sort(Duration::compareTo);
    System.out.println("without commits after a kill: " + pauses);
    return pauses;
  }

  /** Three members, each with a client that proposes one command after the other. */
  private static final class Run {
    private static final int CLIENTS = 16;

    final Simulation simulation;
    final Map<String, RaftNode> members = new HashMap<>();

    /** The leader that the last client knew when its command was committed. */
    String lastLeader = "";

    Run(long seed, LinkConditions network) {
      simulation = Simulation.builder(seed).disk(node -> CrashFileSystem.create()).build();
      simulation.network().conditions(network);
      VirtualNodes.NAMES.forEach(name -> simulation.addNode(name, this::start));
    }

    void start(SimulatedNode node) {
      RaftNode member =
          VirtualNodes.member(node)
              .stateMachine(StatelessMachine.of((index, command) -> new byte[0]))
              .build();
      members.put(node.name(), member);
      for (int client = 0; client < CLIENTS; client++) {
        propose(node, member);
      }
    }

    void propose(SimulatedNode node, RaftNode member) {
      member
          .proposeAsync(new byte[256])
          .thenAccept(result -> {
            if (result instanceof ProposalResult.Committed && node.isUp()) {
              lastLeader = member.leadership().leader().orElse(lastLeader);
            }
            Object next =
                node.executor().schedule(() -> propose(node, member), 1, TimeUnit.MILLISECONDS);
          });
    }

    Duration pause() {
      await(() -> !lastLeader.isEmpty());
      simulation.runFor(Duration.ofSeconds(1));
      String leader = lastLeader;
      Duration killed = simulation.elapsed();

      simulation.node(leader).crash(CrashKind.PROCESS_KILL);

      await(() -> !lastLeader.equals(leader));
      return simulation.elapsed().minus(killed);
    }

    void await(BooleanSupplier condition) {
      assertThat(simulation.runUntil(condition, Duration.ofSeconds(30)))
          .as("seed %s", simulation.seed())
          .isTrue();
    }
  }
}
