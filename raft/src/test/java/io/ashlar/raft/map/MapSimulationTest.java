package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.map.Command.Operation;
import io.ashlar.raft.simulation.MutantsTest;
import io.ashlar.raft.simulation.RaftSimulation;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The map, its sessions and its locks in clusters whose members crash and restore snapshots. All
 * members must return the same results.
 */
class MapSimulationTest {
  private static final Operation[] CHANGES = {
    Operation.PUT,
    Operation.DELETE,
    Operation.APPEND,
    Operation.COMPARE_AND_SET,
    Operation.LOCK,
    Operation.UNLOCK,
    Operation.RENEW,
    Operation.CLOSE
  };

  private static RaftSimulation simulation() {
    return RaftSimulation.of(MapStateMachine::new, MapSimulationTest::command);
  }

  /**
   * Draws a command. A session has the index of the command that has opened it, so many guesses
   * meet an open one. Sequences repeat themselves, as those of clients do that get no response.
   */
  private static byte[] command(RandomGenerator random) {
    int kind = random.nextInt(10);
    if (kind < 4) {
      return Command.open().encode();
    } else if (kind == 4) {
      return Command.tick(random.nextInt(500)).encode();
    }
    Operation operation = CHANGES[random.nextInt(CHANGES.length)];
    int number = random.nextInt(3);
    byte[] value =
        operation == Operation.UNLOCK
            ? Command.valueOf(1 + number)
            : Integer.toString(number).getBytes(UTF_8);
    byte[] expected = Integer.toString(random.nextInt(3)).getBytes(UTF_8);
    long session = 1 + random.nextInt(500);
    long sequence = 1 + random.nextInt(3);
    String key = "key" + random.nextInt(4);
    return new Command(operation, session, sequence, 1, key, value, expected).encode();
  }

  @Test
  void firstSeeds() {
    for (long seed = 1; seed <= 10; seed++) {
      assertThat(MutantsTest.Trial.failureOf(simulation(), seed)).isEmpty();
    }
  }

  @Test
  @Tag("ci")
  void membersAgreeOnAllResults() {
    System.out.println(simulation().sweep(11, 20));
  }
}
