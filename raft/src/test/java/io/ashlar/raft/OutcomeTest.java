package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.Swarm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole members in virtual time, with their threads, disks and connections, while processes die and
 * connections break. Each caller must get the truth about its command.
 */
@Tag("ci")
class OutcomeTest {
  private static final int SEEDS =
      Integer.getInteger("ashlar.raft.seeds", Tier.select(2, 5, 1_000));

  private static final Duration FAULTS = Duration.ofSeconds(10);
  private static final Set<FaultKind> KINDS =
      EnumSet.of(
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.LINK_PAUSE,
          FaultKind.CONNECTION_RESET,
          FaultKind.PROCESS_KILL,
          FaultKind.POWER_LOSS,
          FaultKind.NODE_PAUSE);

  @Test
  void committedCommandsAreExecutedOnceAndRejectedOnesNever() {
    System.out.println(
        SimulationCheck.of(simulation -> new Run(simulation).check())
            .withOptions(options -> options.disk(node -> CrashFileSystem.create()))
            .demanding("Committed", "Unknown")
            .sweep(1, SEEDS));
  }

  /** The numbers of all commands, in their order. */
  private static final class Numbers implements StateMachine {
    final List<Long> executed = new ArrayList<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      executed.add(ByteBuffer.wrap(command).getLong());
      return command;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * executed.size());
      executed.forEach(bytes::putLong);
      return () -> Files.write(folder.resolve("numbers"), bytes.array());
    }

    @Override
    public void restore(Path folder) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("numbers")));
      executed.clear();
      while (bytes.hasRemaining()) {
        executed.add(bytes.getLong());
      }
    }
  }

  private static final class Run {
    private static final int CALLERS = 4;

    final Simulation simulation;

    /** The state of each member, of its present incarnation. */
    final Map<String, Numbers> states = new TreeMap<>();

    final Set<Long> committed = new HashSet<>();
    final Set<Long> rejected = new HashSet<>();
    long lastNumber;
    boolean over;

    Run(Simulation simulation) {
      this.simulation = simulation;
    }

    void check() {
      VirtualNodes.NAMES.forEach(name -> simulation.addNode(name, this::start));
      simulation.runFor(Duration.ofSeconds(2)); // new members must meet once
      simulation.faults().targets(VirtualNodes.NAMES);
      simulation.faults().unleash(Swarm.draw(simulation.random("swarm"), KINDS), FAULTS);
      simulation.runFor(FAULTS);
      simulation.faults().cease();
      simulation.nodes().forEach(SimulatedNode::restart);
      int before = committed.size();
      await("commits", () -> committed.size() > before + 100);
      over = true;
      await("agreement of all members", this::haveEqualStates);

      List<Long> executed = states.get(VirtualNodes.NAMES.get(0)).executed;
      Set<Long> distinct = new HashSet<>(executed);
      committed.removeAll(distinct);
      rejected.retainAll(distinct);
      assertThat(executed).as("executed once").hasSameSizeAs(distinct);
      assertThat(committed).as("committed, but not executed").isEmpty();
      assertThat(rejected).as("rejected, but executed").isEmpty();
    }

    void await(String what, BooleanSupplier condition) {
      if (!simulation.runUntil(condition, Duration.ofSeconds(15))) {
        throw new AssertionError("no " + what + " although all members are back");
      }
    }

    boolean haveEqualStates() {
      List<Long> first = states.get(VirtualNodes.NAMES.get(0)).executed;
      return states.values().stream().allMatch(state -> state.executed.size() == first.size())
          && states.values().stream().allMatch(state -> state.executed.equals(first));
    }

    void start(SimulatedNode node) {
      Numbers state = new Numbers();
      RaftNode member = VirtualNodes.member(node).stateMachine(state).maxLogBytes(20_000).build();
      states.put(node.name(), state);
      for (int caller = 0; caller < CALLERS; caller++) {
        propose(node, member);
      }
    }

    /** Proposes one command after the other, the next one immediately if the last was committed. */
    void propose(SimulatedNode node, RaftNode member) {
      long number = ++lastNumber;
      byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
      Object unused =
          member
              .propose(command)
              .thenAccept(result -> {
                if (over || !node.isUp()) {
                  return; // a dead process reports nothing
                }
                simulation.reached(result.getClass().getSimpleName());
                if (result instanceof ProposalResult.Committed) {
                  committed.add(number);
                  if (number % 4 != 0) {
                    propose(node, member);
                    return;
                  }
                } else if (!(result instanceof ProposalResult.Unknown)) {
                  rejected.add(number);
                }
                Object next =
                    node.executor()
                        .schedule(() -> propose(node, member), 100, TimeUnit.MILLISECONDS);
              });
    }
  }
}
