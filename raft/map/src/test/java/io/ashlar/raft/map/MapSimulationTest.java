package io.ashlar.raft.map;

import io.ashlar.raft.simulation.RaftSimulation;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The map, its leases and its locks in groups whose members crash and restore snapshots. */
@Tag("ci")
class MapSimulationTest {
  private static RaftSimulation simulation() {
    return RaftSimulation.of(MapStateMachine::new, MapSimulationTest::command);
  }

  /** A lease has the index of its grant, so many guesses hit one that exists. */
  private static byte[] command(RandomGenerator random) {
    String key = "key" + random.nextInt(4);
    long lease = 1 + random.nextInt(1 << random.nextInt(3, 9));
    MapFormat.Command kind = MapFormat.Command.values()[random.nextInt(7)];
    byte[] value = {(byte) random.nextInt(3)};
    return switch (kind) {
      case TRANSACT ->
          Transaction.when(Condition.valueIs(key, value))
              .then(Operation.delete(key))
              .otherwise(
                  Operation.get(key),
                  new Operation(Operation.Kind.PUT, key, value, random.nextBoolean() ? 0 : lease))
              .encode();
      case GRANT -> MapFormat.encode(kind, "", random.nextInt(60_000), 0);
      default -> MapFormat.encode(kind, key, lease, random.nextInt(3));
    };
  }

  @Test
  void membersAgreeOnAllResults() {
    SeedRange seeds = SeedRange.select(1, Tier.select(1, 4, 1_000));

    System.out.println(simulation().sweep(seeds.first(), seeds.count()));
  }
}
