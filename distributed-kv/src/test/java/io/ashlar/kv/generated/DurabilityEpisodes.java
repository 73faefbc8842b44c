package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.kv.node.Server;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Episodes in which nodes lose data, or return with old data. */
final class DurabilityEpisodes {
  static final String READ_PASSES = "a read has passed a force";
  static final String READ_WAITS = "a read has waited for a force";

  private DurabilityEpisodes() {}

  /**
   * A bare majority acknowledges writes. One of its replicas then crashes, and for a while reaches
   * only those that have missed the writes.
   */
  static void lossBesideALaggingReplica(Stage stage) {
    stage.storage =
        stage.inTurn(
            List.of(
                BucketStorage.OS_BUFFERED,
                BucketStorage.MEMORY,
                BucketStorage.OS_BUFFERED,
                BucketStorage.SYNC));
    stage.founders = stage.replicas;
    stage.form();
    List<Key> keys =
        Stream.concat(stage.fill(6).stream(), stage.ledger.newKeys(3).stream()).toList();
    List<String> members = stage.shuffled(stage.nodes.members());
    String loser = members.get(0);
    List<String> lagging = members.subList(1, 1 + stage.minority());
    List<String> holders = members.subList(1 + stage.minority(), members.size());
    if (stage.random.nextBoolean()) {
      stage.restart(loser, CrashKind.PROCESS_KILL);
      stage.reconnect();
    }
    Disturbance lag = stage.isolate(lagging);
    stage.run(Stage.DETECTION_MILLIS); // Conditional writes may have to choose another proposer.
    stage.change(holders.get(0), keys);
    stage.crash(
        loser,
        stage.any(
            List.of(
                CrashKind.POWER_LOSS,
                CrashKind.POWER_LOSS,
                CrashKind.DISK_LOSS,
                CrashKind.PROCESS_KILL)));
    if (stage.random.nextBoolean() && stage.storage != BucketStorage.MEMORY) {
      // The holders then keep their votes in the metadata group, but cannot be pulled from.
      holders.forEach(stage.nodes::hangBuckets);
      lagging.forEach(name ->
          holders.forEach(holder -> stage.simulation.network().resetConnections(name, holder)));
    } else {
      stage.isolate(holders);
    }
    lag.end();
    if (stage.random.nextInt(3) == 0) {
      // It must not take the replica that has lost its data for a complete one.
      stage.restart(lagging.get(0), CrashKind.PROCESS_KILL);
    }
    for (int start = stage.random.nextInt(2); start < 2; start++) {
      stage.restart(loser, CrashKind.PROCESS_KILL);
      List<CompletableFuture<?>> reads = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        reads.add(
            stage.ledger.beginRead(
                stage.any(List.of(CLIENT, loser, lagging.get(0))), stage.any(keys)));
        stage.run(stage.random.nextInt(i * 200 + 1));
      }
      reads.forEach(stage::await);
    }
  }

  /** A replica acknowledges a write and forgets it, before the write reaches any other. */
  static void lostAcknowledgement(Stage stage) {
    stage.clientOptions = client -> client.timeout(Duration.ofMinutes(1));
    stage.form();
    stage.ledger.valueBytes = 5;
    for (Model model : Model.values()) {
      Key key = stage.ledger.newKey(model);
      stage.write(CLIENT, List.of(key), Change.PUT);
      stage.converge();
      List<String> replicas = stage.shuffled(stage.ledger.replicasOf(key));
      replicas.subList(1, replicas.size()).forEach(name -> stage.delay(CLIENT, name, 40));
      CompletableFuture<?> write = stage.ledger.beginWrite(CLIENT, key, Change.ADD);
      Predicate<String> hasWrite = name -> stage.ledger.hasUnacknowledged(name, key);
      stage.runUntil("one replica has the write", () -> replicas.stream().anyMatch(hasWrite));
      String loser = replicas.stream().filter(hasWrite).findFirst().orElseThrow();
      List<String> others = Stage.without(replicas, List.of(loser));
      stage.run(15);
      Disturbance held = stage.isolate(List.of(CLIENT));
      stage.cut(List.of(CLIENT), List.of(loser));
      stage.cut(List.of(CLIENT), others.subList(0, stage.minority()));
      stage.restart(loser, CrashKind.DISK_LOSS);
      stage.nodes.awaitHealthy();
      if (model == Model.SIBLINGS) {
        stage.write(loser, List.of(key), Change.ADD);
      }
      held.end();
      stage.run(3_000);
      stage.simulation.network().heal();
      stage.drawDelays(List.of(1));
      stage.await(write);
      stage.reconnect();
    }
  }

  /** All nodes crash at the moment of an acknowledgement. */
  static void crashOfAllNodes(Stage stage) {
    stage.storage = stage.random.nextInt(4) == 0 ? BucketStorage.OS_BUFFERED : BucketStorage.SYNC;
    stage.form();
    List<Key> keys = stage.fill(9);
    for (int round = 0; round < 2; round++) {
      String process = stage.any(stage.processes());
      if (stage.random.nextBoolean()) {
        stage.blocking(process, at -> at.store().dropBucket("buffered"));
      }
      Bucket<Integer, Integer> buffered = openBuffered(stage, process);
      for (Key key : stage.shuffled(keys).subList(0, 6)) {
        boolean sharesItsCommit = stage.random.nextBoolean();
        CompletableFuture<?> write = stage.beginAnyWrite(process, key);
        for (int i = 0; sharesItsCommit && i < 40 && !write.isDone(); i++) {
          stage.nodes.begin(process, at -> buffered.putAsync(0, 0));
          stage.simulation.runUntil(write::isDone, Duration.ofNanos(300_000));
        }
        assertThat(stage.await(write)).isNull();
        if (stage.storage == BucketStorage.SYNC) {
          stage.ledger.requireDurable(key);
        }
      }
      List<CompletableFuture<?>> burst =
          keys.stream()
              .<CompletableFuture<?>>map(key -> stage.beginAnyWrite(process, key))
              .toList();
      stage.await(stage.any(burst));
      stage.crashAll();
      if (process.equals(CLIENT)) {
        burst.forEach(stage::await);
      }
      stage.reconnect();
      stage.read(stage.any(stage.processes()), keys);
      keys = stage.fill(9);
    }
  }

  /**
   * Keys are read while the forces of their writes take long, and the power fails before those end.
   * Whatever a linearizable read has returned must be on the disks of a majority.
   */
  static void powerLossDuringAForce(Stage stage) {
    stage.storage = BucketStorage.SYNC;
    stage.form();
    for (int round = 0; round < 3; round++) {
      List<Key> keys = stage.shuffled(stage.fill(12));
      List<CompletableFuture<?>> calls = new ArrayList<>();
      keys.subList(0, 8).forEach(key -> calls.add(stage.beginAnyWrite(CLIENT, key)));
      // A write has several rounds, and each node becomes slow at another point of them.
      for (String name : stage.shuffled(stage.nodes.members())) {
        stage.simulation.runFor(Duration.ofNanos(stage.random.nextInt(1_000_000)));
        if (stage.random.nextInt(5) > 0) {
          stage.nodes.holdForces(name);
        }
      }
      stage.run(stage.random.nextInt(20));
      for (Key key : keys) {
        CompletableFuture<?> read = stage.ledger.beginRead(CLIENT, key);
        calls.add(read);
        stage.run(10);
        stage.simulation.reached(read.isDone() ? READ_PASSES : READ_WAITS);
        if (read.isDone() && key.model().isLinearizable()) {
          stage.ledger.requireDurable(key);
        }
      }
      stage.crashAll();
      calls.forEach(stage::await);
      stage.reconnect();
      stage.read(stage.any(stage.processes()), keys);
    }
  }

  private static Bucket<Integer, Integer> openBuffered(Stage stage, String process) {
    BucketOptions options =
        BucketOptions.ofDefaults()
            .withStorage(BucketStorage.OS_BUFFERED)
            .withConsistency(Consistency.LAST_WRITE_WINS);
    return stage.blocking(
        process,
        at -> {
          Bucket<Integer, Integer> bucket =
              at.store().bucket("buffered", Integer.class, Integer.class, options);
          bucket.put(0, 0);
          return bucket;
        });
  }

  /** The logs of all nodes cannot be written or synced, or only after the reserve is given up. */
  static void failingDisks(Stage stage) {
    stage.onDisk().form();
    List<Key> keys = stage.fill(6);
    List<String> members = stage.nodes.members();
    if (stage.inTurn(List.of(false, true))) {
      stage.setFreeSpace(members, 100 << 20); // little enough for a reserve file
      members.forEach(name ->
          new SingleFaults(stage.simulation, stage.nodes).leaveOnlyTheReserve(stage.diskOf(name)));
      stage.ledger.valueBytes = 30_000;

      for (int i = 0;
          i < 40 && !stage.simulation.reached().containsKey(SingleFaults.NO_SPACE);
          i++) {
        Key key = keys.get(0);
        stage.write(CLIENT, List.of(key), Change.PUT);
        if (stage.storage == BucketStorage.SYNC) {
          stage.ledger.requireDurable(key);
        }
      }
    } else {
      OperationKind kind = stage.any(List.of(OperationKind.WRITE, OperationKind.FORCE));
      FileFault fault = stage.any(List.of(FileFault.ioError(), FileFault.noSpace()));
      stage.simulation.reached("a failing " + kind);
      members.forEach(name ->
          stage
              .diskOf(name)
              .inject(
                  fault,
                  operation -> kind.test(operation) && operation.path().startsWith("/data/kv/")));
      String process = stage.any(stage.processes());
      stage.attempt(stage.shuffled(keys), key -> stage.beginAnyWrite(process, key));
      stage.attempt(keys, key -> stage.ledger.beginRead(process, key));
    }
    stage.crashAll();
  }

  /** A node returns with a copy of its directory from before some deletions. */
  static void oldDirectory(Stage stage) {
    stage.onDisk().form();
    List<Key> keys = stage.shuffled(stage.fill(18));
    String victim = stage.any(stage.ledger.replicasOf(keys.get(0)));
    stage.nodes.discardBackup(victim);
    stage.restart(victim, CrashKind.PROCESS_KILL);
    stage.reconnect();
    stage.change(CLIENT, keys.subList(0, 6));
    stage.write(CLIENT, keys.subList(6, 15), Change.DELETE);
    stage.ledger.timeToLive = Duration.ofSeconds(1);
    stage.write(CLIENT, keys.subList(15, 18), Change.PUT);
    stage.ledger.timeToLive = null;
    if (stage.random.nextInt(4) > 0) {
      stage.run(1_500);
      stage.purge();
    }
    if (stage.random.nextBoolean()) {
      stage.crashAll();
      stage.reconnect();
    }
    stage.write(CLIENT, keys.subList(6, 6 + stage.any(List.of(0, 4))), Change.ADD);
    stage.nodes.restoreBackup(victim);
    stage.start(victim);
    stage.nodes.awaitHealthy();
    stage.write(victim, keys.subList(3, 8), Change.ADD);
  }

  /**
   * A replica misses so much that its pulls take several pages, and connections break meanwhile.
   */
  static void largeRepair(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.partitions = 1;
    stage.form();
    boolean isCrowded = stage.random.nextInt(4) == 0;
    stage.ledger.valueBytes = isCrowded ? 5 : 2_000;
    Model model = stage.any(List.of(Model.values()));
    List<Key> keys = stage.ledger.newKeys(model, isCrowded ? 2_400 : 400);
    stage.write(
        CLIENT, keys.subList(0, stage.any(List.of(keys.size() / 8, keys.size()))), Change.PUT);
    String victim = stage.any(stage.nodes.members());
    String other = stage.any(Stage.without(stage.nodes.members(), List.of(victim)));
    Runnable end;
    if (stage.inTurn(List.of(true, false))) {
      // Whatever a pull skips below a purge floor counts as deleted afterwards.
      stage.change(CLIENT, keys);
      stage.purge();
      end = stage.begin(Outage.WIPED, victim);
    } else {
      end = stage.begin(stage.any(List.of(Outage.KILLED, Outage.KILLED, Outage.WIPED)), victim);
      stage.run(Stage.DETECTION_MILLIS);
      stage.change(CLIENT, keys);
    }
    if (stage.random.nextBoolean()) {
      // With one source left, no second pull makes up for the mistakes of the first.
      stage.cut(List.of(victim), List.of(other));
    }
    end.run();
    Server server = stage.nodes.server(victim);
    if (stage.simulation.runUntil(
        () -> server.stats.repairedCells.sum() > 0, Duration.ofSeconds(4))) {
      switch (Choices.sample(stage.random, Interruption.class)) {
        case RESET_CONNECTIONS ->
            stage
                .nodes
                .members()
                .forEach(name -> stage.simulation.network().resetConnections(victim, name));
        case POWER_LOSS -> stage.restart(victim, CrashKind.POWER_LOSS);
        case NONE -> {}
      }
      stage.run(3_000);
    }
    stage.simulation.network().heal();
    stage.reconnect();
    stage.scan(CLIENT);
  }

  /** What happens to a node in the middle of its repair. */
  private enum Interruption {
    RESET_CONNECTIONS,
    POWER_LOSS,
    NONE
  }

  /** Processes are closed during calls, and the machines of the nodes are then switched off. */
  static void close(Stage stage) {
    stage.isClosable = true;
    stage.form();
    List<Key> keys = stage.fill(9);
    String caller = stage.any(stage.processes());
    stage.change(caller, keys);
    List<CompletableFuture<?>> calls =
        keys.stream().<CompletableFuture<?>>map(key -> stage.beginAnyWrite(caller, key)).toList();
    stage.run(stage.random.nextInt(4));
    List<String> closed =
        stage.storage == BucketStorage.MEMORY ? List.of(caller) : stage.shuffled(stage.processes());
    for (String name : closed) {
      stage.nodes.close(name);
      stage.nodes.close(name);
      stage.simulation.reached(name.equals(CLIENT) ? "a client was closed" : "a node was closed");
      assertThat(stage.await(stage.ledger.beginRead(name, keys.get(0))))
          .isInstanceOf(IllegalStateException.class);
    }
    calls.forEach(stage::await);
    closed.forEach(name -> stage.crash(name, CrashKind.POWER_LOSS));
    closed.forEach(stage::start);
  }
}
