package io.ashlar.raft.simulation;

import io.ashlar.raft.KeyValueStore;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.simulation.SweepPlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Outside clients in groups whose members fail and change. */
@Tag("ci")
class ClientHistoryTest {
  private static RaftSimulation simulation() {
    return RaftSimulation.withClients(
        KeyValueStore::new,
        (simulation, cluster) ->
            new HistoryClients(simulation, cluster, 4, 300)::assertLinearizable);
  }

  @Test
  void everyHistoryIsLinearizable() {
    System.out.println(
        simulation().runner().sweep(SweepPlan.ofProperties(1, Tier.select(2, 8, 10_000))));
  }
}
