package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.MovePlan;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Episodes in which partitions move. */
final class MoveEpisodes {
  private static final long SLOW_REPAIR = 256 << 10;

  private MoveEpisodes() {}

  /** Requests that the next node, which has not started yet, joins or replaces a member. */
  static void beginMove(Stage stage) {
    Host joiner = stage.hostOf(stage.nextNode());
    String member = SimulatedNodes.member(joiner.name());
    ClusterChange change =
        stage.random.nextInt(3) == 0
            ? ClusterChange.join(member)
            : ClusterChange.replace(stage.any(stage.nodes.members()), member);
    stage.nodes.request(CLIENT, change.withPlacement(joiner.zone(), joiner.weight()));
    stage.runUntil("the move has begun", () -> stage.nodes.topology().isMoving());
  }

  /** The blocking methods add and remove nodes, one of which returns with its old directory. */
  static void membershipChanges(Stage stage) {
    stage.form();
    stage.ledger.valueBytes = 5;
    List<Key> keys = stage.fill(stage.any(List.of(12, 150)));
    String joiner = stage.nextNode();
    String member = SimulatedNodes.member(joiner);
    Host host = stage.hostOf(joiner);
    stage.startNextNode();
    ClusterChange join = ClusterChange.join(member).withPlacement(host.zone(), host.weight());
    MovePlan plan = stage.blocking(CLIENT, at -> at.store().plan(join));
    change(stage, "change", List.of(), store -> store.change(join));
    assertThat(
            plan.transfers().stream()
                .filter(transfer -> transfer.node().equals(joiner))
                .mapToInt(MovePlan.Transfer::gained)
                .sum())
        .as("the partitions that the plan has predicted")
        .isEqualTo(
            stage.blocking(CLIENT, at -> at.store().status()).nodes().stream()
                .filter(node -> node.name().equals(joiner))
                .findAny()
                .orElseThrow()
                .partitions());
    stage.change(CLIENT, keys);

    String leaver = stage.any(stage.nodes.members());
    String silent = stage.any(Stage.without(stage.nodes.members(), List.of(leaver)));
    if (stage.random.nextBoolean()) {
      stage.crash(leaver, CrashKind.PROCESS_KILL);
    } else {
      // Its last heartbeat says that it has nothing to copy.
      Runnable resume = stage.begin(Outage.SUSPENDED, silent);
      stage.simulation.executor().schedule(resume, 3, TimeUnit.SECONDS);
    }
    change(stage, "leave", List.of(leaver, silent), store -> store.leave(leaver));
    stage.run(Stage.DETECTION_MILLIS);
    stage.change(CLIENT, keys);
    if (stage.random.nextBoolean()) {
      stage.purge();
    }
    stage.restart(leaver, CrashKind.PROCESS_KILL);
    if (stage.random.nextBoolean()) {
      change(stage, "join", List.of(), store -> store.join(SimulatedNodes.member(leaver)));
    } else {
      String replaced = stage.any(stage.nodes.members());
      change(
          stage,
          "replace",
          List.of(replaced),
          store -> store.replace(replaced, SimulatedNodes.member(leaver)));
    }
    stage.reconnect();
    stage.scan(CLIENT);
  }

  private static void change(
      Stage stage, String method, List<String> absent, Consumer<KvStore> call) {
    String process =
        stage.random.nextBoolean()
            ? CLIENT
            : stage.any(Stage.without(stage.nodes.members(), absent));
    stage.administer(process, call);
    assertThat(stage.nodes.topology().isMoving())
        .as("whether partitions move after %s", method)
        .isFalse();
    stage.simulation.reached(method + "()");
    stage.simulation.reached(
        "an administration through a " + (process.equals(CLIENT) ? "client" : "node"));
    stage.run(300);
  }

  /** The move stays open because its receiver is absent, while writes miss one more replica. */
  static void writesDuringAMove(Stage stage) {
    stage.clientOptions = client -> client.timeout(Duration.ofMillis(500));
    stage.form();
    List<Key> keys = stage.fill(9);
    List<String> members = stage.nodes.members();
    beginMove(stage);
    stage.run(300);
    stage.change(CLIENT, keys);
    for (int round = 0; round < 2; round++) {
      List<Key> fresh = stage.ledger.newKeys(6);
      List<CompletableFuture<@Nullable Throwable>> writes =
          fresh.stream().map(key -> stage.ledger.beginWrite(CLIENT, key, Change.PUT)).toList();
      Disturbance cut =
          stage.cut(List.of(CLIENT), stage.shuffled(members).subList(0, stage.minority()));
      for (int i = 0; i < writes.size(); i++) {
        if (stage.await(writes.get(i)) == null) {
          stage.ledger.requireMajorityOfTargets(fresh.get(i));
        }
      }
      cut.end();
      stage.run(500);
    }
    String joiner = stage.nextNode();
    stage.startNextNode();
    if (stage.random.nextInt(4) == 0) {
      stage.nodes.topology().members().stream()
          .filter(Member::isLeaving)
          .forEach(leaver ->
              stage.nodes.request(
                  CLIENT, ClusterChange.replace(joiner, SimulatedNodes.member(leaver.name()))));
    }
    for (int i = 0; i < 10 && stage.nodes.topology().isMoving(); i++) {
      stage.tryCalls(CLIENT, keys);
      stage.run(stage.random.nextInt(200));
    }
  }

  /** The first node that learns of the switch and the new node are cut off from all others. */
  static void missedSwitch(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.form();
    List<Key> keys = stage.fill(12);
    List<String> founders = stage.nodes.members();
    String joiner = stage.nextNode();
    beginMove(stage);
    stage.startNextNode();
    stage.runUntil("the switch", () -> !stage.nodes.topology().isMoving());
    List<String> ahead =
        Stream.concat(
                founders.stream().filter(name -> !stage.nodes.server(name).topology().isMoving()),
                Stream.of(joiner))
            .toList();
    stage.isolate(ahead);
    stage.run(50);
    stage.attempt(
        keys,
        key ->
            stage.ledger.beginWrite(
                joiner,
                key,
                key.model() == Model.SIBLINGS ? Change.ADD : stage.any(List.of(Change.values()))));
    String behind =
        stage.any(
            Stage.without(Stream.concat(founders.stream(), Stream.of(CLIENT)).toList(), ahead));
    List<CompletableFuture<?>> calls =
        keys.stream()
            .<CompletableFuture<?>>map(key ->
                stage.random.nextBoolean()
                    ? stage.ledger.beginRead(behind, key)
                    : stage.ledger.beginWrite(behind, key, Change.ADD))
            .toList();
    stage.run(200);
    stage.simulation.network().heal();
    calls.forEach(stage::await);
  }

  /** A node loses its data, or all nodes crash, while a throttled receiver copies. */
  static void lossDuringACopy(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.partitions = 4;
    stage.form();
    // Each pull has a second page, which waits for its turn while the source restarts.
    stage.ledger.valueBytes = 20_000;
    Model model = stage.any(List.of(Model.values()));
    List<Key> keys = stage.ledger.newKeys(model, 68);
    stage.write(CLIENT, keys, Change.PUT);
    stage.ledger.valueBytes = 5;
    if (stage.random.nextInt(4) > 0) {
      List<Key> deleted = stage.ledger.newKeys(model, 16);
      stage.write(CLIENT, deleted, Change.PUT);
      stage.write(CLIENT, deleted, Change.DELETE);
      stage.purge();
    }
    stage.nodeOptions = node -> node.repairBytesPerSecond(SLOW_REPAIR);
    String joiner = stage.nextNode();
    List<String> members = stage.nodes.members();
    beginMove(stage);
    stage.startNextNode();
    stage.nodes.await("the receiver serves", stage.nodes::areHealthy);
    stage.tryCalls(CLIENT, stage.shuffled(keys).subList(0, 6));
    stage.run(stage.random.nextInt(1_000));
    if (stage.storage != BucketStorage.MEMORY && stage.random.nextInt(4) == 0) {
      stage.crashAll();
    } else {
      stage.restart(
          stage.random.nextInt(4) == 0 ? joiner : stage.any(members), CrashKind.DISK_LOSS);
    }
    stage.runUntil("the switch", () -> !stage.nodes.topology().isMoving());
    if (stage.storage != BucketStorage.MEMORY
        && stage.nodes.areHealthy()
        && stage.random.nextBoolean()) {
      stage.crashAll();
    }
  }
}
