package io.ashlar.coordination.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Runs of both protocols in which messages are lost, repeated and reordered, and nodes crash. */
public final class Trials {
  private static final LinkConditions BAD =
      LinkConditions.ofDefaults()
          .withLatency(Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(20)))
          .withLoss(0.2)
          .withDuplication(0.05)
          .withReordering(0.1, Duration.ofMillis(400));

  private Trials() {}

  static <T extends NodeProgram> List<T> start(Simulation simulation, IntFunction<T> program) {
    List<T> nodes = IntStream.range(0, Node.COUNT).mapToObj(program).toList();
    IntStream.range(0, Node.COUNT).forEach(id -> simulation.addNode(Node.name(id), nodes.get(id)));
    simulation.runFor(Duration.ZERO);
    return nodes;
  }

  private static void restart(Simulation simulation, int id) {
    simulation.node(Node.name(id)).crash(CrashKind.PROCESS_KILL);
    simulation.node(Node.name(id)).restart();
    simulation.runFor(Duration.ZERO);
  }

  /** All three propose at the same time, and propose a new value after each of their restarts. */
  public static final class Basic implements LongConsumer {
    @Override
    public void accept(long seed) {
      Simulation simulation = Simulation.of(seed);
      SeededRandom random = simulation.random("faults");
      Audit audit = new Audit();
      simulation.network().conditions(BAD);
      List<BasicPaxos> nodes =
          start(simulation, id -> new BasicPaxos(id, audit, BasicPaxos.Retry.AFTER_RANDOM_BACKOFF));
      IntStream.range(0, Node.COUNT).forEach(id -> nodes.get(id).propose(id));

      for (int value = Node.COUNT; value < 20; value++) {
        simulation.runFor(Duration.ofMillis(random.nextInt(60)));
        int victim = random.nextInt(Node.COUNT);
        restart(simulation, victim);
        if (value % 2 == 0) {
          nodes.get(victim).propose(value);
        }
      }
      nodes.forEach(node -> node.propose(99));
      simulation.runFor(Duration.ofMinutes(1));

      assertThat(nodes)
          .extracting(BasicPaxos::learned)
          .containsOnly(audit.chosen.get(0))
          .doesNotContainNull();
    }
  }

  /** For a minute, every node that believes that it leads gets commands. */
  public static final class Multi implements LongConsumer {
    @Override
    public void accept(long seed) {
      Simulation simulation = Simulation.of(seed);
      SeededRandom random = simulation.random("faults");
      Audit audit = new Audit();
      simulation.network().conditions(BAD);
      List<MultiPaxos> nodes = start(simulation, id -> new MultiPaxos(id, audit));

      for (long step = 1; step <= 600; step++) {
        int victim = random.nextInt(Node.COUNT);
        Fault fault = Choices.sample(random, Fault.class);
        if (fault == Fault.RESTART) {
          restart(simulation, victim);
        } else if (fault == Fault.CUT_LINK) {
          simulation.network().heal();
          // The two ends of the cut link compete for the third node.
          simulation
              .network()
              .partition(List.of(Node.name(victim)), List.of(Node.name((victim + 1) % Node.COUNT)));
        }
        for (int id = 0; id < Node.COUNT; id++) {
          if (nodes.get(id).isLeader()) {
            nodes.get(id).propose(step * Node.COUNT + id);
          }
        }
        simulation.runFor(Duration.ofMillis(100));
      }
      simulation.network().heal();
      simulation.network().conditions(LinkConditions.ofDefaults());
      simulation.runFor(Duration.ofSeconds(5));
      nodes.stream().filter(MultiPaxos::isLeader).forEach(leader -> leader.propose(0));
      simulation.runFor(Duration.ofSeconds(1));

      assertThat(audit.ballots).isGreaterThan(10);
      assertThat(nodes)
          .extracting(MultiPaxos::log)
          .containsOnly(List.copyOf(audit.chosen.values()));
      assertThat(nodes.get(0).log()).hasSizeGreaterThan(100).endsWith(0L);
    }
  }

  private enum Fault {
    @Weight(3)
    RESTART,
    @Weight(3)
    CUT_LINK,
    @Weight(14)
    NONE
  }
}
