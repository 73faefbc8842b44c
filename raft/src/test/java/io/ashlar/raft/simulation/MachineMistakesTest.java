package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.raft.examples.ReplicatedStoreExampleTest.StoreMachine;
import io.ashlar.raft.generated.Sweeps;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The simulation names the common mistakes of state machines. */
class MachineMistakesTest {
  /** A command adds a name, or removes it if it is there. Its result reveals nothing. */
  private static final class Names implements StateMachine {
    final String mistake;
    final Set<String> names = new HashSet<>();

    Names(String mistake) {
      this.mistake = mistake;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      String name =
          "name" + command[0] + (mistake.equals("clock") ? System.currentTimeMillis() : "");
      if (!names.add(name)) {
        names.remove(name);
      }
      return null;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      Set<String> saved = mistake.equals("copy") ? names : new HashSet<>(names);
      return () -> Files.write(folder.resolve("names"), saved);
    }

    @Override
    public void restore(Path folder) throws IOException {
      if (!mistake.equals("clear")) {
        names.clear();
      }
      names.addAll(Files.readAllLines(folder.resolve("names")));
    }
  }

  private static String failureOf(String mistake) {
    return MutantsTest.Trial.failureOf(
        RaftSimulation.of(
                () -> new Names(mistake), random -> new byte[] {(byte) random.nextInt(20)})
            .withTime(Duration.ofSeconds(1)),
        1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"clock", "copy", "clear"})
  void mistakeIsNamed(String mistake) {
    assertThat(failureOf(mistake)).contains(mistake);
  }

  @Test
  void correctStateMachineWithAHashTablePasses() {
    assertThat(failureOf("none")).isEmpty();
  }

  /** A sum whose snapshot task reads the live state, as the backup of a store does. */
  private static class LateSum implements StateMachine {
    long sum;
    long index;

    @Override
    public byte[] apply(long next, byte[] command) {
      index = next;
      sum += command[0];
      return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      return () -> Files.write(folder.resolve("sum"), List.of("" + sum, "" + index));
    }

    @Override
    public void restore(Path folder) throws IOException {
      List<String> lines = Files.readAllLines(folder.resolve("sum"));
      sum = Long.parseLong(lines.get(0));
      index = Long.parseLong(lines.get(1));
    }
  }

  private static class DurableLateSum extends LateSum implements DurableStateMachine {
    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public void clear() {
      sum = 0;
      index = 0;
    }
  }

  private static RaftSimulation simulationOf(Supplier<StateMachine> machines) {
    return RaftSimulation.of(machines, random -> new byte[] {(byte) (1 + random.nextInt(20))});
  }

  @Test
  void snapshotOfAPlainStateMachineMustNotContainLaterCommands() {
    assertThat(MutantsTest.Trial.failureOf(simulationOf(LateSum::new), 1))
        .contains("Only a DurableStateMachine");
  }

  @Test
  @Tag("generated")
  void snapshotOfADurableStateMachineMayContainLaterCommands() {
    simulationOf(DurableLateSum::new)
        .runner()
        .demanding("a member passed an entry without its result")
        .sweep(Sweeps.seeds(Tier.select(4, 8, 2_000)));
  }

  @Test
  void clearMustDeleteTheIndexToo() {
    class KeepsItsIndex extends DurableLateSum {
      @Override
      public void clear() {
        sum = 0;
      }
    }

    assertThat(MutantsTest.Trial.failureOf(simulationOf(KeepsItsIndex::new), 1))
        .contains("delete both atomically");
  }

  /**
   * Fails if the backup needs a link to the simulated disk, or if the check compares the files of
   * two stores, which never match.
   */
  @Test
  void stateMachineOnAStorePassesAndIsClosed(@TempDir Path directory) {
    List<StoreMachine> opened = new ArrayList<>();
    Supplier<StateMachine> machines =
        () -> {
          StoreMachine machine = new StoreMachine(directory.resolve("store" + opened.size()));
          opened.add(machine);
          return machine;
        };

    RaftSimulation.of(
            machines,
            random ->
                StoreMachine.TYPES.encodeCommand(
                    new StoreMachine.Append("key" + random.nextInt(10), new byte[1])))
        .withTime(Duration.ofSeconds(5))
        .check(1);

    assertThat(opened)
        .allSatisfy(
            machine -> assertThatThrownBy(machine::appliedIndex).hasMessageContaining("closed"));
  }

  /** Reports the order of the names in a map. */
  private static final class NameOrder extends TypedStateMachine<Integer, Integer> {
    static final CommandTypes<Integer, Integer> TYPES =
        CommandTypes.of(Integer.class, Integer.class);

    public record State(Map<Integer, Long> names) {}

    private State state;

    NameOrder(Map<Integer, Long> names) {
      super(TYPES);
      state = new State(names);
    }

    @Override
    protected Integer execute(long index, Integer name) {
      state.names.put(name - (int) index, index);
      return List.copyOf(state.names.keySet()).hashCode();
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(State.class, () -> state, saved -> state = saved);
    }
  }

  private static RaftSimulation nameOrderIn(Supplier<Map<Integer, Long>> maps) {
    return RaftSimulation.of(
        () -> new NameOrder(maps.get()),
        random -> NameOrder.TYPES.encodeCommand(random.nextInt(5)));
  }

  @Test
  void dependenceOnTheOrderOfAHashTableIsSuggested() {
    assertThat(MutantsTest.Trial.failureOf(nameOrderIn(HashMap::new), 1))
        .contains("order of a HashMap");
  }

  @Test
  @Tag("generated")
  void membersWithASortedMapStayEqualThroughSnapshots() {
    nameOrderIn(TreeMap::new).runner().sweep(Sweeps.seeds(Tier.select(2, 8, 2_000)));
  }
}
