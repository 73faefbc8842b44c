package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.KeyValueStore;
import io.ashlar.raft.generated.Sweeps;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.simulation.SweepResult;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients and an {@link Administrator} in groups whose members fail and change. */
@Tag("long")
@Tag("generated")
class ClientHistoryTest {
  private static final int MIN_SEEDS_FOR_ALL_STEPS = 4;

  /** Clients alone, on one thread. {@link MutantsTest} runs this with faulty sessions. */
  @Test
  void firstSeeds() {
    RaftSimulation simulation =
        RaftSimulation.withClients(
            KeyValueStore::new,
            (run, cluster) -> new HistoryClients(run, cluster, 4, 300)::assertLinearizable);
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(MutantsTest.Trial.failureOf(simulation, seed)).isEmpty();
    }
  }

  @Test
  void everyHistoryIsLinearizable() {
    SweepResult result =
        RaftSimulation.withClients(KeyValueStore::new, Administrator::new)
            .runner()
            .withMaxTime(Duration.ofSeconds(5))
            .sweep(Sweeps.seeds(Tier.select(2, 4, 10_000)));

    System.out.println(result);
    if (result.runs() >= MIN_SEEDS_FOR_ALL_STEPS) {
      assertThat(result.reached())
          .containsKeys(
              Stream.of(Administrator.Step.values()).map(Enum::name).toArray(String[]::new));
    }
  }
}
