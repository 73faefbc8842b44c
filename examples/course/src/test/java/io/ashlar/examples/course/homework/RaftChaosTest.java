package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.LinkConditions;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The last check of the Raft lab: clients keep calling during random faults. */
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("The check with random faults")
class RaftChaosTest {
  private static final int FAULTS = 40;
  private static final List<String> KEYS = List.of("x", "y", "z");

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Tier.select(50, 50, 500));
  }

  static LongStream seedsForFourMembers() {
    return LongStream.rangeClosed(1, Tier.select(10, 10, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void staysLinearizable(long seed) {
    check("chaos", seed % 2 == 0 ? 5 : 3, seed);
  }

  @ParameterizedTest
  @MethodSource("seedsForFourMembers")
  void staysLinearizableWithFourMembers(long seed) {
    check("chaosOfFour", 4, seed);
  }

  private static void check(String name, int size, long seed) {
    new RaftCluster(Phase.SNAPSHOTS, size, seed)
        .run(
            name,
            cluster -> {
              RandomGenerator random = cluster.random("chaos");
              for (int i = 0; i < FAULTS; i++) {
                cluster.network(randomNetwork(random));
                injectOrRepairFault(cluster, random);
                sendRequests(cluster, random);
              }

              cluster.network(RaftCluster.HEALTHY_NETWORK);
              cluster.reconnectAll();
              cluster.restart(cluster.all());
              cluster.runFor(1000);
              cluster.commit(1);
              cluster.clients.checkLinearizable();
              cluster.checkSameState();
            });
  }

  private static LinkConditions randomNetwork(RandomGenerator random) {
    boolean isCongested = random.nextInt(4) == 0;
    double delayed = isCongested ? 0.7 : random.nextDouble(0.2);
    return RaftCluster.HEALTHY_NETWORK
        .withLoss(random.nextDouble(0.2))
        .withDuplication(random.nextDouble(0.2))
        .withReordering(delayed, Duration.ofMillis(500));
  }

  private enum Event {
    CRASH,
    RESTART,
    ISOLATE_ONE,
    ISOLATE_LEADER_WITH_ANOTHER,
    @Weight(4)
    REPAIR_ALL
  }

  private static void injectOrRepairFault(RaftCluster cluster, RandomGenerator random) {
    List<RaftHost> hosts = cluster.all();
    RaftHost anyMember = hosts.get(random.nextInt(hosts.size()));
    RaftHost leader = hosts.stream().filter(RaftHost::isLeader).findFirst().orElse(anyMember);
    RaftHost victim = random.nextBoolean() ? leader : anyMember;
    switch (Choices.sample(random, Event.class)) {
      case CRASH -> victim.crash();
      case RESTART -> {
        victim.crash();
        cluster.restart(List.of(victim));
      }
      case ISOLATE_ONE -> cluster.cutOff(victim);
      case ISOLATE_LEADER_WITH_ANOTHER -> cluster.cutOff(leader, anyMember);
      case REPAIR_ALL -> {
        cluster.reconnectAll();
        cluster.restart(hosts);
      }
    }
  }

  /** Calls every member that considers itself the leader, including one that has been replaced. */
  private static void sendRequests(RaftCluster cluster, RandomGenerator random) {
    for (int rounds = random.nextInt(1, 20); rounds > 0; rounds--) {
      for (RaftHost leader : cluster.all().stream().filter(RaftHost::isLeader).toList()) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        if (random.nextBoolean()) {
          cluster.clients.put(leader, key);
        } else {
          cluster.clients.get(leader, key);
        }
      }
      cluster.runFor(random.nextInt(100));
    }
  }
}
