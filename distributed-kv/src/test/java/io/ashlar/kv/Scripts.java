package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.SimulatedNodes.Incarnation;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.storage.MemoryStore;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Situations that random faults rarely produce, in virtual time. Each method throws if the store
 * breaks a promise. {@link ScriptedFaultsTest} runs them on the real code, and {@link MutantsTest}
 * on mistakes.
 */
final class Scripts {
  static final int PARTITIONS = 4;
  static final int DISK_LOSS_VARIANTS = 12;

  final Simulation simulation;
  final SimulatedNodes nodes;

  private Scripts(long seed, BucketStorage storage) {
    simulation = SimulatedNodes.simulation(seed);
    nodes = new SimulatedNodes(simulation, 3, storage);
  }

  /** Runs a script on three nodes that serve. */
  static void run(BucketStorage storage, Consumer<Scripts> script) {
    run(storage, PARTITIONS, script);
  }

  static void run(BucketStorage storage, int partitions, Consumer<Scripts> script) {
    Scripts scripts = form(storage, partitions);
    try {
      script.accept(scripts);
    } finally {
      scripts.nodes.release();
    }
  }

  /** Returns three nodes that serve. The caller must release them. */
  static Scripts form(BucketStorage storage, int partitions) {
    Scripts scripts = new Scripts(49, storage);
    scripts.nodes.partitions = partitions;
    scripts.nodes.form();
    scripts.put("n0", "warm", "up");
    scripts.nodes.call("n0", at -> at.last().getAsync("warm"));
    scripts.nodes.call("n0", at -> at.all().getAsync("warm"));
    scripts.nodes.await("all agree", scripts.nodes::haveConverged);
    return scripts;
  }

  <T> T call(String node, Function<Incarnation, CompletableFuture<T>> call) {
    return nodes.call(node, call).join();
  }

  void put(String node, String key, String value) {
    call(node, at -> at.linear().putAsync(key, value));
  }

  @Nullable String get(String node, String key) {
    return call(node, at -> at.linear().getAsync(key));
  }

  void putAll(String node, int from, int to, String value) {
    for (int first = from; first < to; first += 500) {
      IntStream keys = IntStream.range(first, Math.min(to, first + 500));
      call(
          node,
          at ->
              CompletableFuture.allOf(
                  keys.mapToObj(key -> at.linear().putAsync("k" + key, value))
                      .toArray(CompletableFuture<?>[]::new)));
    }
  }

  void runFor(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  void stop(String node, CrashKind kind) {
    simulation.node(node).crash(kind);
    runFor(100);
  }

  void start(String node) {
    simulation.node(node).restart();
    runFor(1);
  }

  void restart(String node, CrashKind kind) {
    stop(node, kind);
    start(node);
    nodes.await(node + " serves", () -> nodes.state(node) == NodeState.SERVING);
  }

  long repairBytes() {
    return nodes.members().stream()
        .mapToLong(name -> nodes.server(name).stats.repairBytes.sum())
        .sum();
  }

  /** Gives n3 the place of n2, and waits until all know that. */
  void beginReplacement() {
    nodes.add("n3", List.of("n0", "n1", "n2", "n3"));
    nodes.request("n0", ClusterChange.replace("n2", SimulatedNodes.member("n3")));
    nodes.await("the move has begun", () -> nodes.state("n3") == NodeState.SERVING);
  }

  /** Throttles nodes that start from now on, so that a move or a catch-up takes half a minute. */
  void slowDownRepairs() {
    nodes.options = builder -> ((KvNodeBuilder) builder).repairBytesPerSecond(1 << 16);
  }

  /** A replica is away for a month, and another one returns from an old backup. */
  void absentReplicaBlocksThePurgeAndABackupRevivesNothing() {
    put("n0", "k", "deleted");
    call("n0", at -> at.all().putAsync("k", "deleted", at.all().emptyContext("k")));
    nodes.await("all agree", nodes::haveConverged);
    restart("n1", CrashKind.PROCESS_KILL); // makes its backup
    stop("n2", CrashKind.PROCESS_KILL);
    call("n0", at -> at.linear().deleteAsync("k"));
    call(
        "n0",
        at ->
            at.all().getAsync("k").thenCompose(read -> at.all().deleteAsync("k", read.context())));

    simulation.nodes().forEach(node -> node.clock().jump(Duration.ofDays(30)));
    runFor(60_000);
    assertThat(nodes.tombstones()).as("tombstones while a replica is away").isEqualTo(4);
    start("n2");
    nodes.awaitHealthy();
    nodes.await("the purge", () -> nodes.tombstones() == 0);
    call("n0", at -> at.all().putAsync("k", "new", at.all().emptyContext("k")));
    nodes.restoreBackup("n1");
    start("n1");
    nodes.await("all agree", nodes::haveConverged);

    assertThat(get("n1", "k")).isNull();
    assertThat(call("n1", at -> at.all().getAsync("k")).values()).containsExactly("new");
  }

  /** The write has its tag, and its messages arrive after the key was deleted and purged. */
  void delayedWriteBelowThePurgeFloorIsRejected() {
    nodes.options = builder -> builder.timeout(Duration.ofHours(1));
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    runFor(1_000);
    get(SimulatedNodes.CLIENT, "k");
    nodes.founders.forEach(
        name -> simulation.network().conditions(name, SimulatedNodes.CLIENT, delay(100)));
    CompletableFuture<?> late =
        nodes.begin(SimulatedNodes.CLIENT, at -> at.linear().putAsync("k", "late"));
    runFor(50);
    simulation.network().partitionOneWay(List.of(SimulatedNodes.CLIENT), nodes.founders);
    runFor(100);
    simulation.node(SimulatedNodes.CLIENT).pause();
    put("n0", "k", "one");
    put("n0", "k", "two");
    call("n0", at -> at.linear().deleteAsync("k"));
    nodes.await("the purge", () -> nodes.tombstones() == 0);

    simulation.network().heal();
    simulation.node(SimulatedNodes.CLIENT).resume();
    nodes.await("the write has ended", late::isDone);

    assertThat(late).as("a write below the floor").isCompletedExceptionally();
    assertThat(get("n0", "k")).isNull();
  }

  static LinkConditions delay(int millis) {
    return LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(millis)));
  }

  /** The first read sees a write in progress on one replica. The second one asks the two others. */
  void readAfterAReadSeesNoOlderValue() {
    // The client connects first, because waiting for its silent seed would use up a read's timeout.
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    simulation.network().partition(List.of(SimulatedNodes.CLIENT), List.of("n2"));
    runFor(2_000);
    put("n0", "k", "old");
    runFor(100);
    Stream.of("n1", "n2").forEach(name -> simulation.network().conditions(name, "n0", delay(20)));
    nodes.begin("n0", at -> at.linear().putAsync("k", "new"));
    runFor(12);
    Stream.of("n1", "n2")
        .forEach(name -> simulation.network().conditions("n0", name, delay(2_000)));
    runFor(20);
    simulation.network().conditions("n1", "n0", delay(1));
    runFor(100);
    simulation.network().conditions(SimulatedNodes.CLIENT, "n1", delay(100));

    assertThat(get(SimulatedNodes.CLIENT, "k")).isEqualTo("new");
    assertThat(get("n1", "k")).as("the second read").isEqualTo("new");
  }

  /**
   * One replica acknowledges, loses its data and recovers, before the write reaches a second one.
   */
  void acknowledgementOfALostIncarnationStopsCounting() {
    nodes.options = builder -> builder.timeout(Duration.ofMinutes(1));
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    runFor(1_000);
    simulation.network().partition(List.of(SimulatedNodes.CLIENT), List.of("n2"));
    simulation.network().conditions("n1", SimulatedNodes.CLIENT, delay(20));
    CompletableFuture<?> write =
        nodes.begin(SimulatedNodes.CLIENT, at -> at.linear().putAsync("k", "v"));
    runFor(15);
    Disturbance held = simulation.network().pause(SimulatedNodes.CLIENT, "n1");
    runFor(20);

    simulation.node("n0").crash(CrashKind.PROCESS_KILL);
    simulation.network().partition(List.of(SimulatedNodes.CLIENT), List.of("n0"));
    start("n0");
    nodes.await("n0 serves", () -> nodes.state("n0") == NodeState.SERVING);
    held.end();
    runFor(60);
    boolean isAcknowledged = write.isDone() && !write.isCompletedExceptionally();
    simulation.network().partition(List.of("n1"), List.of("n0", "n2"));

    String read = get("n0", "k");
    assertThat(isAcknowledged && read == null).as("an acknowledged write is missing").isFalse();
  }

  /** A write reaches two old replicas after the new one has copied its partition. */
  void writeBetweenCopyAndSwitchReachesTheNewReplica() {
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    putAll("n0", 0, 2_000, "v".repeat(1_000));
    slowDownRepairs();
    beginReplacement();
    simulation.network().partition(List.of(SimulatedNodes.CLIENT), List.of("n1", "n3"));

    CompletableFuture<?> write =
        nodes.call(SimulatedNodes.CLIENT, at -> at.linear().putAsync("k", "v"));

    assertThat(nodes.topology().isMoving()).isTrue();
    assertThat(write)
        .as("a write that a majority of the new replicas lacks")
        .isCompletedExceptionally();
  }

  /** A client that has missed a move still reaches two of the old replicas. */
  void oldReplicasFormNoQuorumAfterTheSwitch() {
    nodes.options = builder -> builder.timeout(Duration.ofSeconds(1));
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    runFor(1_000);
    put(SimulatedNodes.CLIENT, "k", "old");
    nodes.founders.forEach(
        name -> simulation.network().conditions(name, SimulatedNodes.CLIENT, delay(2_500)));
    nodes.options = builder -> {};
    long epoch = nodes.topology().epoch();
    beginReplacement();
    assertThat(nodes.incarnation(SimulatedNodes.CLIENT).store().runtime.topology().epoch())
        .isEqualTo(epoch);

    nodes.begin(SimulatedNodes.CLIENT, at -> at.last().putAsync("k", "outdated"));
    runFor(50);

    assertThat(nodes.call("n0", at -> at.last().getAsync("k")))
        .as("a write of an outdated epoch")
        .isCompletedWithValue(null);
  }

  /** The former replicas must not conclude that a key is absent. */
  void majorityThatMissedTheSwitchServesNoRead() {
    cutOffTwoFormerReplicasAtTheSwitch();
    put("n3", "k", "new");

    assertThat(nodes.call("n2", at -> at.linear().getAsync("k")))
        .as("a read in the former epoch")
        .isCompletedExceptionally();
  }

  /** A tag from their counters would lose against the earlier write. */
  void majorityThatMissedTheSwitchTagsNoWrite() {
    cutOffTwoFormerReplicasAtTheSwitch();
    put("n3", "k", "earlier");

    CompletableFuture<?> write = nodes.begin("n2", at -> at.linear().putAsync("k", "later"));
    runFor(50);
    simulation.network().heal();
    nodes.await("the write has ended", write::isDone);

    assertThat(write).isCompleted();
    assertThat(get("n3", "k")).isEqualTo("later");
  }

  /** Leaves n2 and one other founder in the epoch of the move, while the rest has ended it. */
  private void cutOffTwoFormerReplicasAtTheSwitch() {
    beginReplacement();
    Predicate<String> hasSwitched =
        name -> !nodes.incarnation(name).store().runtime.topology().isMoving();
    while (Stream.of("n0", "n1", "n3").noneMatch(hasSwitched)) {
      simulation.runFor(Duration.ofNanos(20_000));
    }
    String ahead = hasSwitched.test("n1") ? "n1" : "n0";
    List<String> behind = List.of(ahead.equals("n1") ? "n0" : "n1", "n2");
    simulation.network().partition(behind, List.of(ahead, "n3"));
    runFor(50);
    assertThat(behind).as("nodes that have missed the switch").noneMatch(hasSwitched);
  }

  /** The new replica copies slowly, and an old one that stays has missed all writes. */
  void newReplicaServesOnlyAfterItsCopy() {
    putAll("n0", 0, 2_000, "v".repeat(1_000));
    slowDownRepairs();
    beginReplacement();

    nodes.awaitHealthy();

    assertThat(nodes.server("n3").shards().stream().mapToLong(Shard::values).sum())
        .as("values of n3 at the switch")
        .isEqualTo(2_001);
  }

  /** The node that leaves changes its mind, so it is to keep what it was about to give up. */
  void cancelledMoveDeletesNothing() {
    putAll("n0", 0, 2_000, "v".repeat(1_000));
    slowDownRepairs();
    beginReplacement();
    long copied = nodes.server("n2").stats.repairedCells.sum();

    nodes.request("n0", ClusterChange.replace("n3", SimulatedNodes.member("n2")));
    nodes.await("n3 has left", () -> !nodes.members().contains("n3"));

    assertThat(nodes.server("n2").shards().stream().mapToLong(Shard::values).sum())
        .as("values of n2")
        .isEqualTo(2_001);
    assertThat(nodes.server("n2").stats.repairedCells.sum())
        .as("cells that n2 had to copy again")
        .isEqualTo(copied);
  }

  /**
   * A node in memory restarts while the only other replica with the last write is slow to reach.
   */
  void replicaWithoutItsDataJoinsNoQuorum() {
    simulation.network().partitionOneWay(List.of("n0"), List.of("n2"));
    put("n0", "k", "v");
    simulation.network().partition(List.of("n1"), List.of("n0", "n2"));
    simulation.network().heal();
    simulation.network().partition(List.of("n1"), List.of("n0"));
    simulation.network().conditions("n1", "n2", delay(900));
    simulation.node("n0").crash(CrashKind.PROCESS_KILL);
    start("n0");

    runFor(20_000);

    assertThat(nodes.state("n0"))
        .as("the state of n0, which reaches one replica")
        .isEqualTo(NodeState.CATCHING_UP);
  }

  /** All nodes lose power immediately after a write. */
  void syncedWritesSurviveAClusterWidePowerLoss() {
    // Each disk may keep unsynced bytes by chance, and one of the three would save the value.
    for (int round = 0; round < 40; round++) {
      put("n0", "k", "v" + round);
      nodes.founders.forEach(name -> simulation.node(name).crash(CrashKind.POWER_LOSS));
      nodes.founders.forEach(this::start);
      nodes.awaitHealthy();

      assertThat(get("n0", "k")).as("the value after blackout %d", round).isEqualTo("v" + round);
    }
  }

  /** Two keys of one leaf exchange their cells, which leaves a sum of cells unchanged. */
  static void oppositeChangesOfTwoKeysChangeTheTree() {
    Shard shard = new MemoryStore(new MemoryBudget(1 << 20)).open(1, 0, BucketStorage.MEMORY);
    byte[] one = KeyLayout.of(1, 1, new byte[] {1});
    byte[] other = KeyLayout.of(1, 1, new byte[] {2});
    Cell first = Cell.tombstone().stamp(1, 1, 0);
    Cell second = Cell.tombstone().stamp(2, 1, 0);
    shard.replace(one, null, first);
    shard.replace(other, null, second);
    long root = shard.tree.root();

    shard.replace(one, first, second);
    shard.replace(other, second, first);

    assertThat(shard.tree.root()).as("the root after two changes").isNotEqualTo(root);
  }

  /**
   * A source returns empty while throttled pulls from it are in progress. Only a pull that waits
   * for its turn during the whole restart meets the empty node, so callers try each source at
   * several moments.
   */
  void lostDiskDuringAJoinLosesNoKey(int variant) {
    putAll("n0", 0, 200, "v".repeat(10_000));
    IntStream.range(0, 30)
        .forEach(key -> call("n0", at -> at.linear().deleteAsync("other " + key)));
    nodes.await("the purge", () -> nodes.tombstones() == 0);
    slowDownRepairs();
    beginReplacement();
    runFor(500 + 1_300 * (variant / 3));

    String source = "n" + variant % 3;
    stop(source, CrashKind.DISK_LOSS);
    start(source);
    nodes.await(source + " serves", nodes::areHealthy);
    runFor(20_000);

    assertThat(nodes.server("n3").shards().stream().mapToLong(Shard::values).sum())
        .as("values of the new replica")
        .isEqualTo(201);
  }
}
