package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls and nodes that are one or more moves behind, at moments that random faults rarely hit. */
@Tag("long")
class MoveRacesTest {
  private static final String CLIENT = SimulatedNodes.CLIENT;
  private static final List<String> KEYS = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();

  private Scripts script;
  private SimulatedNodes nodes;

  @AfterEach
  void release() {
    nodes.release();
  }

  @Test
  void siblingSurvivesIfItsShardLeavesAndReturnsDuringTheWrite() {
    formWithClientAndSpareNode(16);
    beginMove("n0", ClusterChange.join(SimulatedNodes.member("n3")));
    runUntil(() -> hasCopied("n3"));
    List<Disturbance> responses =
        nodes.members().stream()
            .map(node -> script.simulation.network().pause(node, CLIENT))
            .toList();
    CompletableFuture<?> delayed = addSiblings(CLIENT);
    awaitSwitch();
    script.runFor(20);
    beginMove("n0", ClusterChange.leave("n3"));
    awaitSwitch();
    script.runFor(20);

    nodes.founders.forEach(node -> runUntil(addSiblings(node)::isDone));
    responses.forEach(Disturbance::end);
    runUntil(delayed::isDone);

    assertThat(delayed).isCompleted();
    for (String key : KEYS) {
      assertThat(script.call("n0", at -> at.all().getAsync(key)).values())
          .containsExactlyInAnyOrder(CLIENT, "n0", "n1", "n2");
    }
  }

  @Test
  void siblingWriteContinuesIfItsReplicaHasLeftTheCluster() {
    formWithClientAndSpareNode(16);
    beginMove("n0", ClusterChange.replace("n2", SimulatedNodes.member("n3")));
    awaitSwitch();

    CompletableFuture<?> writes = CompletableFuture.allOf(addSiblings("n2"), addSiblings(CLIENT));
    runUntil(writes::isDone);

    assertThat(writes).isCompleted();
  }

  /**
   * The other replicas may have sealed its tag meanwhile, and would later erase the write again.
   */
  @Test
  void targetThatMissedACancellationBringsNoWriteIntoTheNextMove() {
    formWithClientAndSpareNode(1);
    beginMove("n0", ClusterChange.join(SimulatedNodes.member("n3")));
    nodes.awaitHealthy();
    Topology topology = nodes.topology();
    ReplicaSet replicas = topology.tableOf(topology.bucket("linear")).get(0);
    List<String> current = replicas.current().stream().map(topology::nameOf).toList();
    List<String> others = new ArrayList<>(nodes.members());
    others.removeAll(current);
    String target = others.get(0);
    String stayer = current.get(0);
    String leaver = current.get(2);
    script.slowDownRepairs();
    script.restart(target, CrashKind.PROCESS_KILL);
    script.putAll(stayer, 0, 60, "v".repeat(10_000));
    script.put(stayer, "key", "old");
    beginMove(stayer, ClusterChange.leave(leaver));
    script.runFor(800);

    // The target's own write gets its tag, and then reaches no other replica.
    current.forEach(
        node -> script.simulation.network().conditions(node, target, Scripts.delay(20)));
    nodes.begin(target, at -> at.linear().putAsync("key", "leftover"));
    script.runFor(10);
    List<Disturbance> requests =
        current.stream().map(node -> script.simulation.network().pause(target, node)).toList();
    script.runFor(60);
    script.stop(target, CrashKind.PROCESS_KILL);
    nodes.request(stayer, ClusterChange.join(SimulatedNodes.member(leaver)));
    awaitSwitch();
    script.runFor(500);
    requests.forEach(Disturbance::end);
    beginMove(stayer, ClusterChange.leave(leaver));
    script.start(target);
    nodes.await("all agree", nodes::haveConverged);

    assertThat(script.get(target, "key")).isEqualTo("old");
  }

  private void formWithClientAndSpareNode(int partitions) {
    script = Scripts.form(BucketStorage.SYNC, partitions);
    nodes = script.nodes;
    nodes.add(CLIENT, nodes.founders);
    nodes.add("n3", List.of("n0", "n1", "n2", "n3"));
    script.runFor(1_000);
    script.call(CLIENT, at -> at.all().getAsync("warm"));
  }

  /** Adds the name of a node to each key, without replacing any other sibling. */
  private CompletableFuture<?> addSiblings(String node) {
    return nodes.begin(
        node,
        at ->
            CompletableFuture.allOf(
                KEYS.stream()
                    .map(key -> at.all().putAsync(key, node, at.all().emptyContext(key)))
                    .toArray(CompletableFuture<?>[]::new)));
  }

  private boolean hasCopied(String node) {
    Progress progress = nodes.server(node).progress();
    return nodes.state(node) == NodeState.SERVING
        && progress.incarnation() != 0
        && progress.layout() == nodes.topology().layout()
        && progress.toCopy() == 0;
  }

  private void beginMove(String node, ClusterChange change) {
    nodes.request(node, change);
    runUntil(() -> nodes.topology().isMoving());
  }

  private void awaitSwitch() {
    runUntil(() -> !nodes.topology().isMoving());
  }

  /** Stops at the very event after which a condition holds. */
  private void runUntil(BooleanSupplier condition) {
    assertThat(script.simulation.runUntil(condition, Duration.ofMinutes(1))).isTrue();
  }
}
