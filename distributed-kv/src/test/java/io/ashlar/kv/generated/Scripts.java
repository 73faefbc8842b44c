package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.Page;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.storage.MemoryStore;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Situations that random faults rarely produce, in virtual time. Each method throws if the store
 * breaks a promise. {@code ScriptedFaultsTest} runs them on the real code, and {@link MutantsTest}
 * on mistakes.
 */
public final class Scripts {
  public static final int PARTITIONS = 4;
  public static final int DISK_LOSS_VARIANTS = 12;

  public final Simulation simulation;
  public final SimulatedNodes nodes;

  private Scripts(long seed, BucketStorage storage) {
    simulation = SimulatedNodes.simulation(seed);
    nodes = new SimulatedNodes(simulation, 3, storage);
  }

  /** Runs a script on three nodes that serve. */
  public static void run(BucketStorage storage, Consumer<Scripts> script) {
    run(storage, PARTITIONS, script);
  }

  public static void run(BucketStorage storage, int partitions, Consumer<Scripts> script) {
    Scripts scripts = form(storage, partitions);
    try {
      script.accept(scripts);
    } finally {
      scripts.nodes.release();
    }
  }

  /** Returns three nodes that serve. The caller must release them. */
  public static Scripts form(BucketStorage storage, int partitions) {
    Scripts scripts = new Scripts(49, storage);
    scripts.nodes.partitions = partitions;
    scripts.nodes.form();
    scripts.put("n0", "warm", "up");
    scripts.nodes.call("n0", at -> at.last().getAsync("warm"));
    scripts.nodes.call("n0", at -> at.all().getAsync("warm"));
    scripts.nodes.call("n0", at -> at.conditional().getAsync("warm"));
    scripts.nodes.await("all agree", scripts.nodes::haveConverged);
    return scripts;
  }

  public <T> T call(String node, Function<Incarnation, CompletableFuture<T>> call) {
    return nodes.call(node, call).join();
  }

  public void put(String node, String key, String value) {
    call(node, at -> at.linear().putAsync(key, value));
  }

  public @Nullable String get(String node, String key) {
    return call(node, at -> at.linear().getAsync(key));
  }

  public void putAll(String node, int from, int to, String value) {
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

  public void runFor(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  public void stop(String node, CrashKind kind) {
    simulation.node(node).crash(kind);
    runFor(100);
  }

  public void start(String node) {
    simulation.node(node).restart();
    runFor(1);
  }

  public void restart(String node, CrashKind kind) {
    stop(node, kind);
    start(node);
    nodes.await(node + " serves", () -> nodes.state(node) == NodeState.SERVING);
  }

  public long repairBytes() {
    return nodes.members().stream()
        .mapToLong(name -> nodes.server(name).stats.repairBytes.sum())
        .sum();
  }

  /** Gives n3 the place of n2, and waits until all know that. */
  public void beginReplacement() {
    nodes.add("n3", List.of("n0", "n1", "n2", "n3"));
    nodes.request("n0", ClusterChange.replace("n2", SimulatedNodes.member("n3")));
    nodes.await("the move has begun", () -> nodes.state("n3") == NodeState.SERVING);
  }

  /** Throttles nodes that start from now on, so that a move or a catch-up takes half a minute. */
  public void slowDownRepairs() {
    nodes.options = builder -> ((KvNodeBuilder) builder).repairBytesPerSecond(1 << 16);
  }

  /** A replica is away for a month, and another one returns from an old backup. */
  public void absentReplicaBlocksThePurgeAndABackupRevivesNothing() {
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

  /** One replica has missed a deletion, whose tombstone the others would leave out of a scan. */
  public void scanHidesAValueWhoseDeletionOneReplicaHasMissed() {
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    runFor(1_000);
    call("n0", at -> at.last().putAsync("k", "deleted"));
    nodes.await("all agree", nodes::haveConverged);
    simulation.network().partition(List.of("n2"), List.of("n0", "n1"));
    call("n0", at -> at.last().deleteAsync("k"));
    Bucket<String, String> last = nodes.incarnation(SimulatedNodes.CLIENT).last();

    Page<String, String> page =
        nodes.callBlocking(SimulatedNodes.CLIENT, store -> last.withQuorums(3, 2).scan(""));

    assertThat(page.entries()).as("a scan after the deletion").isEmpty();
  }

  public static LinkConditions delay(int millis) {
    return LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(millis)));
  }

  /** A client that has missed a move still reaches two of the old replicas. */
  public void oldReplicasFormNoQuorumAfterTheSwitch() {
    nodes.options = builder -> builder.timeout(Duration.ofSeconds(1));
    nodes.add(SimulatedNodes.CLIENT, nodes.founders);
    runFor(1_000);
    put(SimulatedNodes.CLIENT, "k", "old");
    nodes.founders.forEach(
        name -> simulation.network().conditions(name, SimulatedNodes.CLIENT, delay(2_500)));
    nodes.options = builder -> {};
    long epoch = nodes.topology().epoch();
    beginReplacement();
    assertThat(nodes.incarnation(SimulatedNodes.CLIENT).runtime().topology().epoch())
        .isEqualTo(epoch);

    nodes.begin(SimulatedNodes.CLIENT, at -> at.last().putAsync("k", "outdated"));
    runFor(50);

    assertThat(nodes.call("n0", at -> at.last().getAsync("k")))
        .as("a write of an outdated epoch")
        .isCompletedWithValue(null);
  }

  /** The new replica copies slowly, and an old one that stays has missed all writes. */
  public void newReplicaServesOnlyAfterItsCopy() {
    putAll("n0", 0, 2_000, "v".repeat(1_000));
    slowDownRepairs();
    beginReplacement();

    nodes.awaitHealthy();

    assertThat(nodes.server("n3").shards().stream().mapToLong(Shard::values).sum())
        .as("values of n3 at the switch")
        .isEqualTo(2_001);
  }

  /** The node that leaves changes its mind, so it is to keep what it was about to give up. */
  public void cancelledMoveDeletesNothing() {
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

  /** Two keys of one leaf exchange their cells, which leaves a sum of cells unchanged. */
  public static void oppositeChangesOfTwoKeysChangeTheTree() {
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
  public void lostDiskDuringAJoinLosesNoKey(int variant) {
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
