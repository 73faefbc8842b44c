package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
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
}
