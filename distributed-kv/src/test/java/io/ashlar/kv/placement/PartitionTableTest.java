package io.ashlar.kv.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.RingSvg;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartitionTableTest {
  private static final List<String> ZONES = List.of("north", "south", "west");

  private static List<Host> plainHosts(int count) {
    List<Host> hosts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      hosts.add(Host.of("node" + i));
    }
    return hosts;
  }

  @Test
  void eachPartitionHasItsReplicasOnDifferentHosts() {
    PartitionTable table = PartitionTable.of(plainHosts(5), 64, 3);

    for (int partition = 0; partition < 64; partition++) {
      assertThat(table.hosts(partition)).hasSize(3).doesNotHaveDuplicates();
    }
    assertThat(table).hasToString("PartitionTable[64 partitions, 3 replicas, 5 hosts]");
  }

  @Test
  void threeNodesWithThreeReplicasHoldEverything() {
    PartitionTable table = PartitionTable.of(plainHosts(3), 16, 3);

    assertThat(copiesByHost(table).values()).containsOnly(16);
  }

  @Test
  void tableDoesNotDependOnTheOrderOfTheHosts() {
    List<Host> hosts = plainHosts(7);
    PartitionTable table = PartitionTable.of(hosts, 64, 3);
    Collections.reverse(hosts);

    assertThat(PartitionTable.of(hosts, 64, 3).fingerprint()).isEqualTo(table.fingerprint());
    assertThat(PartitionTable.of(hosts, 64, 2).fingerprint()).isNotEqualTo(table.fingerprint());
  }

  /** A table in the tools of the load balancer. */
  @Test
  void firstReplicasAreBalancedAcrossHosts() {
    PartitionTable table = PartitionTable.of(plainHosts(10), 1024, 3);
    int[] owned = new int[10];
    for (long i = 0; i < 10_240; i++) {
      owned[table.ownerIndex(i * Long.divideUnsigned(-1, 10_240))]++;
    }

    assertThat(Arrays.stream(owned))
        .allSatisfy(count -> assertThat(count).isCloseTo(1_024, within(30)));
    assertThat(RingSvg.render("partitions", table)).startsWith("<svg");
  }

  @Test
  void fallsBackToTheNextReplicaAndThenToAnyHost() {
    PartitionTable table = PartitionTable.of(plainHosts(5), 64, 3);
    long hash = Murmur3.hash64("key");
    List<Host> hosts = table.hosts(table.partition(hash));

    assertThat(table.owner(hash)).isEqualTo(hosts.get(0));
    int second = table.ownerIndex(hash, index -> index != table.ownerIndex(hash));
    assertThat(table.members().get(second).value()).isEqualTo(hosts.get(1));
    int outsider =
        table.ownerIndex(hash, index -> !hosts.contains(table.members().get(index).value()));
    assertThat(hosts).doesNotContain(table.members().get(outsider).value());
    assertThat(table.ownerIndex(hash, index -> false)).isEqualTo(-1);
  }

  /** 100 nodes of weights 1, 2 and 4 in three zones, then 1,000 of them join or leave. */
  @Seeds(1)
  @Tag("generated")
  @Tag("long")
  void joiningAndLeavingMovesLittleAndKeepsTheLoadEven(SeededRandom random) {
    List<Host> hosts = new ArrayList<>();
    int named = 0;
    while (named < 100) {
      hosts.add(randomHost(random, named++));
    }
    PartitionTable table = PartitionTable.of(hosts, 2048, 3);
    double ideal = 0;
    double moved = 0;
    double farthest = 0;
    for (int change = 0; change < 1_000; change++) {
      Map<String, Double> before = dueCopies(hosts, 2048);
      if (hosts.size() > 80 && (hosts.size() > 120 || random.nextBoolean())) {
        hosts.remove(random.nextInt(hosts.size()));
      } else {
        hosts.add(randomHost(random, named++));
      }
      Map<String, Double> due = dueCopies(hosts, 2048);
      PartitionTable next = table.with(hosts);
      for (Map.Entry<String, Double> entry : due.entrySet()) {
        ideal += Math.max(0, entry.getValue() - before.getOrDefault(entry.getKey(), 0.0));
      }
      moved += movedCopies(table, next);
      Map<String, Integer> held = copiesByHost(next);
      for (Map.Entry<String, Double> entry : due.entrySet()) {
        double load = held.get(entry.getKey()) / entry.getValue();
        farthest = Math.max(farthest, Math.abs(load - 1));
      }
      assertZonesDiffer(next);
      table = next;
    }
    System.out.printf(
        "1,000 joins and leaves: %.3f of the ideal moved, load within %.1f %%%n",
        moved / ideal, 100 * farthest);
    assertThat(moved / ideal).isLessThanOrEqualTo(1.15);
    assertThat(farthest).isLessThanOrEqualTo(0.10);
  }

  private static Host randomHost(SeededRandom random, int number) {
    return new Host("node" + number, ZONES.get(number % 3), 1 << random.nextInt(3));
  }

  /** With three replicas in three zones, each zone has one copy of everything. */
  private static Map<String, Double> dueCopies(List<Host> hosts, int partitions) {
    Map<String, Double> weights = new HashMap<>();
    hosts.forEach(host -> weights.merge(host.zone(), host.weight(), Double::sum));
    Map<String, Double> due = new HashMap<>();
    hosts.forEach(
        host -> due.put(host.name(), partitions * host.weight() / weights.get(host.zone())));
    return due;
  }

  private static int movedCopies(PartitionTable before, PartitionTable after) {
    int moved = 0;
    for (int partition = 0; partition < before.partitions(); partition++) {
      Set<Host> added = new HashSet<>(after.hosts(partition));
      added.removeAll(before.hosts(partition));
      moved += added.size();
    }
    return moved;
  }

  private static Map<String, Integer> copiesByHost(PartitionTable table) {
    Map<String, Integer> counts = new HashMap<>();
    for (int partition = 0; partition < table.partitions(); partition++) {
      table.hosts(partition).forEach(host -> counts.merge(host.name(), 1, Integer::sum));
    }
    return counts;
  }

  private static void assertZonesDiffer(PartitionTable table) {
    for (int partition = 0; partition < table.partitions(); partition++) {
      List<Host> hosts = table.hosts(partition);
      assertThat(
              !hosts.get(0).zone().equals(hosts.get(1).zone())
                  && !hosts.get(0).zone().equals(hosts.get(2).zone())
                  && !hosts.get(1).zone().equals(hosts.get(2).zone()))
          .isTrue();
    }
  }

  /**
   * Any hosts, zones and weights: zones of one host, more replicas than zones, hosts of weight 0.
   */
  @Seeds(200)
  @Tag("generated")
  void keepsItsGuaranteesForAnyHosts(SeededRandom random) {
    int replicas = 1 + random.nextInt(4);
    List<Host> hosts = new ArrayList<>();
    int named = 0;
    while (named < replicas + random.nextInt(4)) {
      hosts.add(new Host("node" + named++, "zone" + random.nextInt(4), 1 + random.nextInt(5)));
    }
    PartitionTable table = PartitionTable.of(hosts, 32, replicas);
    for (int change = 0; change < 10; change++) {
      if (hosts.size() > replicas + 1 && random.nextBoolean()) {
        hosts.remove(random.nextInt(hosts.size()));
      } else {
        double weight = random.nextInt(4) == 0 ? 0 : 1 + random.nextInt(5);
        hosts.add(new Host("node" + named++, "zone" + random.nextInt(4), weight));
      }
      if (hosts.stream().filter(host -> host.weight() > 0).count() < replicas) {
        break;
      }
      table = table.with(hosts);
      for (int partition = 0; partition < 32; partition++) {
        assertThat(table.hosts(partition)).hasSize(replicas).doesNotHaveDuplicates();
        assertThat(table.hosts(partition)).allMatch(host -> host.weight() > 0);
        assertThat(hostsByZone(table.hosts(partition)))
            .as("the replicas of a partition in each zone")
            .allMatch(count -> count <= leastPerZone(hosts, replicas));
      }
    }
  }

  private static Collection<Long> hostsByZone(List<Host> hosts) {
    return hosts.stream()
        .filter(host -> host.weight() > 0)
        .collect(Collectors.groupingBy(Host::zone, Collectors.counting()))
        .values();
  }

  /** Returns the lowest limit for a zone with which all replicas of a partition find a host. */
  private static int leastPerZone(List<Host> hosts, int replicas) {
    return IntStream.rangeClosed(1, replicas)
        .filter(limit ->
            hostsByZone(hosts).stream().mapToLong(size -> Math.min(size, limit)).sum() >= replicas)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void thirdZoneSeparatesTheReplicasOfEveryPartition() {
    List<Host> hosts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      hosts.add(new Host("node" + i, ZONES.get(i % 2), 1));
    }
    PartitionTable before = PartitionTable.of(hosts, 256, 3);
    hosts.add(new Host("node4", ZONES.get(2), 1));

    PartitionTable after = before.with(hosts);

    assertZonesDiffer(after);
    assertThat(copiesByHost(after).values()).containsExactlyInAnyOrder(128, 128, 128, 128, 256);
    assertThat(movedCopies(before, after)).isLessThan(300);
  }

  @Test
  void argumentsOutOfRangeAreRejected() {
    assertThatThrownBy(() -> PartitionTable.of(plainHosts(2), 16, 3))
        .hasMessageContaining("replicas=3");
    assertThatThrownBy(() -> PartitionTable.of(plainHosts(2), 0, 1))
        .hasMessageContaining("partitions=0");
    assertThatThrownBy(() -> PartitionTable.of(List.of(Host.of("a"), Host.of("a")), 16, 1))
        .hasMessageContaining("two hosts have the name a");
    assertThatThrownBy(() -> new Host("a", "", -1)).hasMessageContaining("weight=-1.0 of a");
  }
}
