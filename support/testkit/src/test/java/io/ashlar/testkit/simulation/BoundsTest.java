package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Every run and every reduction ends, whatever the program under test does. */
class BoundsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Without a bound, ten million messages within 81 ms would fill the heap. */
  @Test
  void aFloodOfMessagesEndsTheRun() {
    Simulation simulation = Simulation.builder(1).maxEvents(10_000).build();
    simulation.network().conditions(LinkConditions.ofDefaults().withDuplication(0.1));
    for (String name : new String[] {"a", "b"}) {
      simulation.addNode(
          name,
          node -> {
            node.onMessage(node::send);
            node.send("b", new byte[8]);
          });
    }

    assertThatThrownBy(() -> simulation.runFor(Duration.ofHours(1)))
        .isInstanceOf(EventLimitException.class)
        .hasMessageContaining("more than 10,000 events in PT0.0")
        .hasMessageContaining("Simulation.Builder.maxEvents");
  }

  @Test
  void aFloodOfTasksAtOneInstantEndsTheRun() {
    Simulation simulation = Simulation.builder(1).maxEvents(1_000).build();
    Runnable[] task = new Runnable[1];
    task[0] = () -> simulation.executor().execute(task[0]);
    task[0].run();

    assertThatThrownBy(() -> simulation.runFor(SECOND))
        .isInstanceOf(EventLimitException.class)
        .hasMessageContaining("in PT0S of virtual time");
    assertThatIllegalArgumentException().isThrownBy(() -> Simulation.builder(1).maxEvents(0));
  }

  @Test
  void aReductionEndsWhenItsTimeIsUsedUp() {
    SimulationCheck check =
        SimulationCheck.of(
                world -> {
                  world.addNode("a", node -> {});
                  world.addNode("b", node -> {});
                  world
                      .faults()
                      .unleash(
                          new Swarm(
                              LinkConditions.ofDefaults(),
                              Map.of(FaultKind.SLOW_LINK, Duration.ofMillis(10))),
                          SECOND);
                  world.runFor(SECOND);
                  if (world.faults().applied().size() > 3) {
                    throw new AssertionError("more than three faults");
                  }
                })
            .withMaxTime(Duration.ofNanos(1));

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.check(1));

    assertThat(found.schedule().minimal()).isFalse();
    assertThat(found.schedule().runs()).isLessThan(3);
    assertThatIllegalArgumentException().isThrownBy(() -> check.withMaxTime(Duration.ZERO));
    SimulationFailedError reduced =
        catchThrowableOfType(
            SimulationFailedError.class, () -> check.withMaxTime(Duration.ofMinutes(1)).check(1));
    assertThat(reduced.schedule().faults()).hasSize(4);
    assertThat(reduced.schedule().minimal()).isTrue();
  }
}
