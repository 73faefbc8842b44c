package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.raft.simulation.RaftSimulation;
import io.ashlar.testkit.simulation.SimulationFailedError;
import io.ashlar.testkit.simulation.SweepResult;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** How to test a state machine of your own. */
class RaftSimulationExampleTest {
  static class Counter extends TypedStateMachine<Long, Long> {
    public record State(long sum) {}

    static final CommandTypes<Long, Long> TYPES = CommandTypes.of(Long.class, Long.class);
    private long sum;

    Counter() {
      super(TYPES);
    }

    @Override
    protected Long execute(long index, Long amount) {
      return sum += amount;
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(State.class, () -> new State(sum), saved -> sum = saved.sum());
    }
  }

  // snippet: counter
  static RaftSimulation counter() {
    return RaftSimulation.of(
        Counter::new, random -> Counter.TYPES.encodeCommand(random.nextLong(100)));
  }

  @Test
  void correctStateMachinePasses() {
    SweepResult result = counter().sweep(1, 5);

    System.out.println(result);
    assertThat(result.reached()).containsKey("a follower replaced entries");
  }

  // end

  /** Each member gets another random number. */
  // snippet: broken
  @Test
  void detectsANondeterministicStateMachine() {
    class Broken extends Counter {
      @Override
      protected Long execute(long index, Long amount) {
        return super.execute(index, ThreadLocalRandom.current().nextLong());
      }
    }

    SimulationFailedError failure =
        catchThrowableOfType(
            SimulationFailedError.class,
            () ->
                RaftSimulation.of(Broken::new, random -> Counter.TYPES.encodeCommand(1L)).check(1));

    assertThat(failure).hasMessageContaining("state machines of all members");
    assertThat(failure.schedule().faults()).isEmpty();
  }
  // end
}
