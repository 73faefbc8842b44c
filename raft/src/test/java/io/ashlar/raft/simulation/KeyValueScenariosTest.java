package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.KeyValueStore;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The 22 situations of parts 4B and 4C of MIT's course 6.5840, written from their descriptions. The
 * clients are outside the group, and every history is checked for linearizability.
 */
@Tag("long")
class KeyValueScenariosTest {
  private static final int MAX_LOG_BYTES = 1_000;

  private Simulation simulation;
  private SimulatedCluster cluster;

  private void start(int servers, boolean snapshots) {
    simulation = Simulation.builder(servers).disk(node -> CrashFileSystem.create()).build();
    Tuning tuning =
        new Tuning(UnaryOperator.identity(), 1 << 12, 200, 1 << 24, 1 << 10, Long.MAX_VALUE);
    cluster =
        new SimulatedCluster(
            simulation,
            new ClusterPlan(
                servers,
                KeyValueStore::new,
                Duration.ofMillis(300),
                0,
                snapshots ? MAX_LOG_BYTES : Long.MAX_VALUE,
                tuning,
                false));
    cluster.ambush().end();
  }

  @AfterEach
  void release() {
    cluster.release();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "4B Basic, 5, 1, ''",
    "4B Concurrent, 5, 5, ''",
    "4B Unreliable, 5, 5, unreliable",
    "4B ManyPartitionsOneClient, 5, 1, partitions",
    "4B ManyPartitionsManyClients, 5, 5, partitions",
    "4B PersistOneClient, 5, 1, crashes",
    "4B PersistConcurrent, 5, 5, crashes",
    "4B PersistConcurrentUnreliable, 5, 5, crashes unreliable",
    "4B PersistPartition, 5, 5, crashes partitions",
    "4B PersistPartitionUnreliable, 5, 5, crashes partitions unreliable",
    "4B PersistPartitionUnreliableLinearizable, 7, 15, crashes partitions unreliable",
    "4C SnapshotRecover, 5, 1, crashes",
    "4C SnapshotRecoverManyClients, 5, 20, crashes",
    "4C SnapshotUnreliable, 5, 5, unreliable",
    "4C SnapshotUnreliableRecover, 5, 5, crashes unreliable",
    "4C SnapshotUnreliableRecoverConcurrentPartition, 5, 5, crashes partitions unreliable",
    "4C SnapshotUnreliableRecoverConcurrentPartitionLinearizable, 7, 15, crashes partitions unreliable"
  })
  void clientHistoriesAreLinearizable(String name, int servers, int clients, String faults) {
    start(servers, name.startsWith("4C"));
    SeededRandom random = simulation.random("scenario");
    if (faults.contains("unreliable")) {
      LinkConditions slow =
          LinkConditions.ofDefaults()
              .withLatency(Latency.uniform(Duration.ZERO, Duration.ofMillis(27)));
      simulation.network().conditions(slow);
      cluster.setConditions(slow.withLoss(0.1));
    }
    HistoryClients all = new HistoryClients(simulation, cluster, clients, 100 * clients);

    for (int round = 0; round < Tier.select(1, 2, 3); round++) {
      for (int second = 0; second < 5; second++) {
        Map<Boolean, List<String>> sides =
            cluster.names().stream()
                .collect(Collectors.partitioningBy(server -> random.nextBoolean()));
        if (faults.contains("partitions") && !sides.containsValue(List.of())) {
          simulation.network().partition(sides.get(true), sides.get(false));
        }
        if (faults.contains("unreliable")) {
          simulation
              .network()
              .resetConnections(
                  "client" + random.nextInt(clients), cluster.names().get(random.nextInt(servers)));
        }
        simulation.runFor(Duration.ofSeconds(1));
        simulation.network().heal();
      }
      if (faults.contains("crashes")) {
        cluster.names().forEach(server -> simulation.node(server).crash(CrashKind.POWER_LOSS));
        cluster.names().forEach(server -> simulation.node(server).restart());
      }
      int before = all.completed();
      assertThat(
              simulation.runUntil(
                  () -> all.completed() > before + 2 * clients, Duration.ofSeconds(15)))
          .isTrue();
    }

    all.assertLinearizable();
  }

  private KeyValueStore.Client client(String name) {
    List<KeyValueStore.Client> map = new ArrayList<>();
    simulation.addNode(name, node -> map.add(HistoryClients.connect(node, cluster.names())));
    simulation.runFor(Duration.ofSeconds(1));
    return map.get(0);
  }

  private <T> T result(CompletableFuture<T> future) {
    assertThat(simulation.runUntil(future::isDone, Duration.ofSeconds(10))).isTrue();
    return future.join();
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"4B Speed", "4C Speed"})
  void operationsDoNotWaitForHeartbeats(String name) {
    start(3, name.startsWith("4C"));
    KeyValueStore.Client map = client("client");
    Duration begin = simulation.elapsed();

    for (int i = 0; i < 1_000; i++) {
      result(map.putAsync("key", "1"));
    }

    assertThat(simulation.elapsed().minus(begin)).isLessThan(Duration.ofMillis(33_300));
  }

  @Test
  @DisplayName("4B OnePartition")
  void onlyTheMajorityMakesProgressUntilThePartitionHeals() {
    start(5, false);
    KeyValueStore.Client majority = client("many");
    KeyValueStore.Client minority = client("few");
    List<String> few = List.of(cluster.leaderName(), "member5", "few");
    List<String> many =
        Stream.concat(cluster.names().stream(), Stream.of("many"))
            .filter(name -> !few.contains(name))
            .toList();
    simulation.network().partition(few, many);

    CompletableFuture<String> write = minority.putAsync("key", "2");
    CompletableFuture<String> read = minority.getAsync("key");
    result(majority.putAsync("key", "1"));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(List.of(write, read)).noneMatch(CompletableFuture::isDone);
    simulation.network().heal();

    assertThat(result(write)).isEqualTo("1");
    assertThat(result(read)).isNotEmpty();
    assertThat(result(majority.getAsync("key"))).isEqualTo("2");
  }

  @Test
  @DisplayName("4C SnapshotRPC")
  void laggingServerGetsASnapshotAndFormsAMajority() {
    start(3, true);
    KeyValueStore.Client map = client("client");
    simulation.network().partition(List.of("member3"), List.of("member1", "member2"));
    simulation.runFor(Duration.ofSeconds(5)); // until the connections are given up
    for (int i = 0; i < 50; i++) {
      result(map.putAsync("key" + i, "1"));
    }

    simulation.network().heal();
    simulation.node("member2").crash(CrashKind.POWER_LOSS);

    assertThat(result(map.putAsync("key49", "1"))).isEqualTo("1");
    assertThat(simulation.reached()).containsKey("a snapshot replaced a log");
  }

  @Test
  @DisplayName("4C SnapshotSize")
  void logAndSnapshotStaySmall() throws IOException {
    start(3, true);
    KeyValueStore.Client map = client("client");
    for (int i = 0; i < 400; i++) {
      result(map.putAsync("key", "1"));
    }
    simulation.runFor(Duration.ofMillis(100));
    simulation.node("member1").crash(CrashKind.PROCESS_KILL);

    Path directory = simulation.node("member1").fileSystem().getPath("/raft");
    try (MemberStorage log = MemberStorage.open(directory, 1 << 12)) {
      assertThat(StoredLogs.readAll(log).entries().stream().mapToInt(Entry::bytes).sum())
          .isLessThanOrEqualTo(8 * MAX_LOG_BYTES);
      assertThat(
              new SnapshotStore(directory.resolve("snapshots"))
                  .open(log.stored().snapshotIndex())
                  .length())
          .isLessThanOrEqualTo(500);
    }
  }
}
