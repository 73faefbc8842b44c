package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.testkit.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Outside clients of the map in groups whose members fail and change. */
@Tag("ci")
class MapHistoryTest {
  private static final int SEEDS =
      Integer.getInteger("ashlar.raft.map.seeds", Tier.select(2, 20, 10_000));

  private static RaftSimulation simulation() {
    return RaftSimulation.withClients(
        MapStateMachine::new,
        (simulation, cluster) -> new MapClients(simulation, cluster, 4, 300)::assertLinearizable);
  }

  @Test
  void firstSeeds() {
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(MutantsTest.Trial.failureOf(simulation(), seed)).isEmpty();
    }
  }

  @Test
  void everyHistoryIsLinearizable() {
    System.out.println(simulation().sweep(6, SEEDS));
  }
}
