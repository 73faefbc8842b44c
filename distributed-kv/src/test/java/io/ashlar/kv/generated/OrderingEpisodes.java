package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Episodes about the order of writes, and about writes that are not acknowledged. */
final class OrderingEpisodes {
  private OrderingEpisodes() {}

  /** A write reaches too few replicas to be acknowledged, and a client reads those replicas. */
  static void partialWrite(Stage stage) {
    stage.form();
    for (int round = 0; round < 5; round++) {
      Key key =
          stage.ledger.newKey(
              round < 4
                  ? Model.LINEARIZABLE
                  : stage.any(List.of(Model.LINEARIZABLE, Model.LAST_WRITE_WINS, Model.SIBLINGS)));
      Change change = stage.any(List.of(Change.PUT, Change.PUT, Change.DELETE));
      stage.ledger.valueBytes = stage.any(List.of(5, 1_000));
      if (change == Change.DELETE || key.model() == Model.SIBLINGS || stage.random.nextBoolean()) {
        stage.write(CLIENT, List.of(key), Change.PUT);
        stage.run(20);
      }
      List<String> replicas = stage.shuffled(stage.ledger.replicasOf(key));
      String writer = replicas.get(0);
      // During a move, a majority of the current replicas is not enough to acknowledge a write.
      boolean reachesMajority =
          stage.nodes.slowReceiver != null && key.model() != Model.SIBLINGS && round % 2 == 0;
      List<String> reached = replicas.subList(0, reachesMajority ? replicas.size() / 2 + 1 : 1);
      List<String> others = Stage.without(List.copyOf(stage.nodes.servers().keySet()), reached);
      others.forEach(other -> stage.delay(writer, other, 30));
      CompletableFuture<?> write = stage.ledger.beginWrite(writer, key, change);
      stage.runUntil(
          "some replicas have the write",
          () ->
              write.isDone()
                  || reached.stream().allMatch(name -> stage.ledger.hasUnacknowledged(name, key)));
      stage.cut(reached, others);
      stage.cut(
          List.of(CLIENT), replicas.subList(replicas.size() - stage.minority(), replicas.size()));
      if (stage.random.nextInt(3) == 0) {
        stage.setFreeSpace(stage.nodes.members(), Stage.SCARCE_BYTES);
      }
      replicas.forEach(replica -> stage.delay(replica, CLIENT, stage.any(List.of(1, 5))));
      stage.read(CLIENT, List.of(key));
      if (round == 4) {
        stage.await(write);
      }
      stage.simulation.network().heal();
      stage.setFreeSpace(stage.nodes.members(), Long.MAX_VALUE);
      stage.drawDelays(List.of(1));
      stage.await(write);
      stage.reconnect();
    }
  }

  /** Many calls overlap on two keys, while the epoch changes. */
  static void concurrentCalls(Stage stage) {
    stage.form();
    requireOneTagForEachValue(stage);
    Workload workload = new Workload(stage.simulation, stage.nodes);
    workload.startDensely(stage.any(List.of(0, 300)));
    for (int round = 0; round < 2; round++) {
      stage.drawDelays(List.of(1, 1, 2, 5, 30, 60));
      stage.run(stage.random.nextInt(200, 600));
      if (round == 1 && stage.random.nextBoolean()) {
        MoveEpisodes.beginMove(stage);
        stage.startNextNode();
      } else {
        stage.restart(stage.any(stage.nodes.members()), stage.any(List.of(CrashKind.values())));
      }
      stage.nodes.awaitHealthy();
    }
    workload.stop();
    stage.drawDelays(List.of(1));
    stage.run(1_000);
    stage.converge();
    stage.reconnect();
    workload.check();
  }

  /**
   * A write with a second tag could take effect twice, and two writes with one tag have no order.
   */
  private static void requireOneTagForEachValue(Stage stage) {
    for (String bucket : List.of("linear", "last")) {
      byte[] key = StoredCells.keyOf(stage.nodes.topology(), bucket, "k0");
      Map<List<String>, List<Long>> tags = new HashMap<>();
      Map<List<Long>, Long> digests = new HashMap<>();
      stage.simulation.always(
          "each write has one tag of its own",
          () ->
              stage.nodes.servers().values().stream()
                  .map(server -> StoredCells.cellOf(server, key))
                  .filter(Objects::nonNull)
                  .allMatch(cell -> {
                    List<Long> tag = List.of(cell.counter(), cell.writer());
                    Long known = digests.putIfAbsent(tag, cell.digest());
                    return known != null
                        ? known == cell.digest()
                        : cell.isTombstone()
                            || tags.putIfAbsent(StoredCells.valuesOf(cell), tag) == null;
                  }));
    }
  }

  /** All processes write at one instant, and then each side of a partition writes on its own. */
  static void simultaneousWrites(Stage stage) {
    stage.founders = stage.replicas;
    stage.form();
    stage.drawDelays(List.of(1, 2, 5));
    Key siblings = stage.ledger.newKey(Model.SIBLINGS);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (String process : stage.processes()) {
      for (String value : List.of(process + " first", process + " second")) {
        calls.add(stage.nodes.begin(process, at -> at.last().putAsync("tie", value)));
        calls.add(stage.nodes.begin(process, at -> at.linear().putAsync("tie", value)));
        calls.add(stage.ledger.beginWrite(process, siblings, Change.ADD));
      }
    }
    calls.forEach(stage::await);
    stage.converge();
    assertThat(stage.<String>blocking(CLIENT, at -> at.last().get("tie"))).endsWith("second");

    List<String> members = stage.nodes.members();
    members.forEach(name -> stage.isolate(List.of(name)));
    stage.run(Stage.DETECTION_MILLIS);
    Map<String, @Nullable String> latest = new TreeMap<>();
    List<String> added = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String key = "split " + stage.random.nextInt(6);
      String value =
          stage.random.nextInt(3) == 0 ? null : "v" + i + " ".repeat(stage.any(List.of(0, 300)));
      String sibling = "s" + i;
      stage.await(
          stage.nodes.begin(
              stage.any(members),
              at -> {
                Bucket<String, String> alone = at.last().withQuorums(1, 1);
                return CompletableFuture.allOf(
                    value == null ? alone.deleteAsync(key) : alone.putAsync(key, value),
                    at.all()
                        .withQuorums(1, 1)
                        .putAsync("split", sibling, at.all().emptyContext("split")));
              }));
      latest.put(key, value);
      added.add(sibling);
      stage.run(1);
    }
    // Only anti-entropy can decide between these, which have one timestamp.
    members.forEach(
        name -> stage.nodes.begin(name, at -> at.last().withQuorums(1, 1).putAsync("tie", name)));
    stage.run(20);
    members.forEach(
        one -> members.forEach(other -> stage.simulation.network().resetConnections(one, other)));
    stage.simulation.network().heal();
    stage.converge();
    stage.reconnect();
    latest.forEach((key, value) ->
        assertThat(stage.<String>blocking(CLIENT, at -> at.last().get(key)))
            .as("the last write")
            .isEqualTo(value));
    assertThat(stage.blocking(CLIENT, at -> at.all().get("split")).values())
        .containsExactlyInAnyOrderElementsOf(added);
  }

  /** A coordinator stops hearing the replicas in the middle of its writes. */
  static void lostResponses(Stage stage) {
    stage.form();
    List<Key> keys = stage.fill(24);
    String writer = stage.any(List.of(CLIENT, stage.any(stage.processes())));
    List<String> others = Stage.without(stage.nodes.members(), List.of(writer));
    if (stage.random.nextInt(3) == 0) {
      stage.setFreeSpace(
          stage.shuffled(stage.nodes.members()).subList(1, stage.founders), Stage.SCARCE_BYTES);
    }
    stage.drawDelays(List.of(2, 5));
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (Key key : stage.shuffled(keys)) {
      writes.add(stage.beginAnyWrite(writer, key));
      stage.run(1);
    }
    List<Disturbance> pauses =
        others.stream().map(other -> stage.simulation.network().pause(other, writer)).toList();
    stage.run(20);
    switch (stage.inTurn(List.of(0, 1, 2, 0, 3))) {
      case 0 -> others.forEach(other -> stage.simulation.network().resetConnections(writer, other));
      case 1 -> stage.restart(stage.any(others), CrashKind.PROCESS_KILL);
      case 2 -> stage.run(1_500);
      default -> stage.run(4_000);
    }
    pauses.forEach(Disturbance::end);
    writes.forEach(stage::await);
  }

  /** Writes have their tags, and arrive while or after later deletions are purged. */
  static void delayedWrite(Stage stage) {
    stage.partitions = 1;
    stage.clientOptions = client -> client.timeout(Duration.ofMinutes(1));
    stage.nodeOptions =
        node -> node.timeout(Duration.ofMillis(200)).maxClockSkew(Duration.ofMillis(200));
    stage.form();
    for (String name : stage.nodes.members()) {
      // Otherwise all nodes would take each step of the purge at the same moment.
      stage.run(stage.random.nextInt(1_000));
      stage.restart(name, CrashKind.PROCESS_KILL);
      stage.reconnect();
    }
    List<Key> late =
        Stream.concat(stage.fill(6).stream(), stage.ledger.newKeys(6).stream()).toList();
    List<Key> deleted = stage.fill(6);
    List<String> members = stage.nodes.members();
    members.forEach(name -> stage.delay(CLIENT, name, 40));
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (boolean needsOneRound : List.of(false, true)) {
      late.stream()
          .filter(key -> needsOneRound == (key.model() == Model.LAST_WRITE_WINS))
          .forEach(key -> writes.add(stage.beginAnyWrite(CLIENT, key)));
      stage.run(30);
    }
    members.forEach(name -> stage.simulation.network().pause(CLIENT, name));
    members.forEach(name -> stage.delay(CLIENT, name, 1));
    for (Change change : List.of(Change.PUT, Change.PUT, Change.PUT, Change.DELETE)) {
      stage.write(stage.any(members), deleted, change);
    }
    int bucket = stage.nodes.topology().bucket(stage.any(late).bucket()).id();
    List<Shard> shards =
        members.stream()
            .flatMap(name -> stage.nodes.server(name).shards().stream())
            .filter(shard -> KeyLayout.bucket(shard.prefix) == bucket)
            .toList();
    switch (stage.inTurn(List.of(0, 1, 0, 2))) {
      case 0 ->
          stage.runUntil(
              "one replica has purged",
              () -> shards.stream().anyMatch(shard -> shard.purged() > 0));
      case 1 -> stage.purge();
      default ->
          stage.runUntil(
              "one replica is sealed", () -> shards.stream().anyMatch(shard -> shard.sealed() > 0));
    }
    stage.simulation.network().heal();
    writes.forEach(stage::await);
    stage.purge();
  }
}
