package io.ashlar.raft.map.generated;

import io.ashlar.raft.map.Internals;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.simulation.RaftSimulation;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The map, its leases and its locks in groups whose members crash and restore snapshots. */
@Tag("long")
@Tag("generated")
class MapSimulationTest {
  private static RaftSimulation simulation() {
    return RaftSimulation.of(MapStateMachine::new, Internals::randomCommand);
  }

  @Test
  void membersAgreeOnAllResults() {
    SeedRange seeds = SeedRange.select(1, Tier.select(1, 12, 1_000));

    System.out.println(simulation().sweep(seeds.first(), seeds.count()));
  }
}
