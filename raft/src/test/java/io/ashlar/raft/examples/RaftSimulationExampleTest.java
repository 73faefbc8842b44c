package io.ashlar.raft.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.raft.StateMachine;
import io.ashlar.raft.simulation.RaftSimulation;
import io.ashlar.testkit.simulation.SimulationFailedError;
import io.ashlar.testkit.simulation.SweepResult;
import org.junit.jupiter.api.Test;

/** How to test a state machine of your own. */
class RaftSimulationExampleTest {
  // snippet: counter
  /** A number that commands add to. */
  static final class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(long index, byte[] command) {
      value += command[0];
      return Long.toString(value).getBytes(UTF_8);
    }
  }

  static RaftSimulation counter() {
    return RaftSimulation.of(Counter::new, random -> new byte[] {(byte) random.nextInt(100)});
  }

  @Test
  void correctStateMachinePasses() {
    SweepResult result = counter().sweep(1, 5);

    System.out.println(result);
    assertThat(result.reached()).containsKey("a follower replaced entries");
  }

  // end

  /** The hash code of an array differs from that of an equal one. */
  // snippet: broken
  @Test
  void detectsANondeterministicStateMachine() {
    StateMachine broken = (index, command) -> Integer.toString(command.hashCode()).getBytes(UTF_8);

    SimulationFailedError failure =
        catchThrowableOfType(
            SimulationFailedError.class,
            () -> RaftSimulation.of(() -> broken, random -> new byte[] {1}).check(1));

    assertThat(failure).hasMessageContaining("state machines of all members");
    assertThat(failure.schedule().faults()).isEmpty();
  }
  // end
}
