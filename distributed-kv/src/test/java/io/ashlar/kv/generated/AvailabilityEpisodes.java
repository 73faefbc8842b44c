package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.Context;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.Page;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.topology.Model;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.Peers;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Episodes in which calls must succeed, and memory must stay bounded, despite a fault. */
final class AvailabilityEpisodes {
  private static final long BUDGET = 4 << 20;
  private static final int LARGE_VALUE = 100_000;

  private AvailabilityEpisodes() {}

  /** One node fails, and after its recovery another one. */
  static void oneOutage(Stage stage) {
    // Calls must not wait until the fault is noticed, which takes longer than this.
    Duration timeout = Duration.ofMillis(300);
    stage.nodeOptions = node -> node.timeout(timeout).maxClockSkew(timeout);
    stage.clientOptions = client -> client.timeout(timeout);
    stage.form();
    List<Key> keys = stage.fill(12);
    List<Outage> outages = new ArrayList<>(List.of(Outage.values()));
    for (String victim : stage.shuffled(stage.ledger.replicasOf(keys.get(0))).subList(0, 2)) {
      Collections.rotate(outages, 3);
      Outage outage = stage.inTurn(outages);
      Runnable end = stage.begin(outage, victim);
      boolean isVictimUsable = outage == Outage.DISK_HUNG || outage == Outage.DISK_FULL;
      List<String> processes =
          Stage.without(stage.processes(), isVictimUsable ? List.of() : List.of(victim));
      // A sibling write or a conditional one goes to one replica, so the fault must be noticed
      // first.
      List<Key> plain = keys.stream().filter(key -> !asksOneReplica(key)).toList();
      for (String process : processes) {
        keys.forEach(key -> stage.read(process, List.of(key)));
        stage.change(process, plain);
        stage.scan(process);
      }
      stage.run(Stage.DETECTION_MILLIS);
      for (String process : processes) {
        keys.forEach(key -> stage.change(process, List.of(key)));
        stage.scan(process);
      }
      if (stage.random.nextInt(3) == 0) {
        stage.run(7_000); // long enough for a purge that does not wait for the victim
        stage.read(stage.any(processes), keys);
      }
      end.run();
      stage.converge();
      stage.reconnect();
    }
  }

  private static boolean asksOneReplica(Key key) {
    return key.model() == Model.SIBLINGS || key.model() == Model.CONDITIONAL;
  }

  /** The disks of all nodes are full, also across a restart and beside a lagging replica. */
  static void fullDisks(Stage stage) {
    stage.onDisk().form();
    List<Key> keys = stage.fill(15);
    List<String> members = stage.nodes.members();
    Context first = stage.blocking(CLIENT, at -> addTwoSiblings(at.all()));
    boolean hadReserve = stage.random.nextInt(3) == 0;
    if (hadReserve) {
      stage.setFreeSpace(members, 100 << 20);
    }
    String lagging = stage.any(members);
    boolean restarts = stage.random.nextBoolean();
    if (!restarts) {
      stage.setFreeSpace(List.of(lagging), Stage.SCARCE_BYTES);
      stage.change(CLIENT, keys);
    }
    stage.run(20);
    long freeBytes =
        stage.any(
            restarts
                ? List.of(0L, 1L << 20, Stage.SCARCE_BYTES)
                : List.of(Stage.SCARCE_BYTES, 5L << 20));
    List<String> all = List.copyOf(stage.nodes.servers().keySet());
    stage.setFreeSpace(all, freeBytes);
    if (hadReserve) {
      assertThat(
              Files.exists(
                  stage
                      .diskOf(stage.any(Stage.without(members, List.of(lagging))))
                      .getPath("/data/kv-reserve")))
          .as("whether the reserve is kept with %d free bytes", freeBytes)
          .isEqualTo(freeBytes >= Stage.SCARCE_BYTES);
    }
    if (restarts) {
      if (stage.random.nextBoolean()) {
        stage.crashAll();
      } else {
        stage.restart(lagging, CrashKind.PROCESS_KILL);
      }
      stage.reconnect();
      stage.simulation.reached("a restart with a full disk");
    }
    for (String process : stage.shuffled(stage.processes()).subList(0, 2)) {
      assertThat(
              stage.attempt(
                  stage.ledger.newKeys(4),
                  key -> stage.ledger.beginWrite(process, key, Change.PUT)))
          .hasSize(4)
          .allSatisfy(failure ->
              assertThat(failure)
                  .isInstanceOf(OverloadedException.class)
                  .hasMessageContaining("full disk"));
      stage.read(process, keys);
      stage.scan(process);
      stage.write(process, stage.shuffled(keys).subList(0, 6), Change.DELETE);
      stage.write(process, stage.ledger.newKeys(4), Change.DELETE);
    }
    deleteAmongRejectedPuts(stage);
    stage.await(stage.nodes.begin(CLIENT, at -> at.all().deleteAsync("two", first)));
    assertThat(stage.blocking(CLIENT, at -> at.all().get("two")).values())
        .containsExactly("second");
    stage.setFreeSpace(all, Long.MAX_VALUE);
    stage.write(CLIENT, keys, Change.PUT);
  }

  /** One value that does not fit must not fail the whole batch of its proposer. */
  private static void deleteAmongRejectedPuts(Stage stage) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      stage.nodes.begin(CLIENT, at -> at.conditional().putAsync("batch", "value"));
      calls.add(stage.nodes.begin(CLIENT, at -> at.conditional().deleteAsync("batch")));
      calls.add(stage.nodes.begin(CLIENT, at -> at.conditional().getAsync("batch")));
      stage.run(1);
    }
    calls.forEach(stage::await);
    assertThat(stage.<String>blocking(CLIENT, at -> at.conditional().get("batch"))).isNull();
  }

  /** Returns the context of the first sibling. */
  private static Context addTwoSiblings(SiblingBucket<String, String> bucket) {
    bucket.put("two", "first", bucket.emptyContext("two"));
    Context first = bucket.get("two").context();
    bucket.put("two", "second", bucket.emptyContext("two"));
    return first;
  }

  /** Values fill the memory budgets or small disks, and deleting them makes room again. */
  static void exhaustedSpace(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.storage = stage.inTurn(List.of(BucketStorage.values()));
    stage.partitions = stage.storage == BucketStorage.MEMORY ? 1 : stage.partitions;
    stage.nodeOptions = node -> node.memoryBytes(2 << 20);
    stage.form();
    boolean isOnDisk = stage.storage != BucketStorage.MEMORY;
    if (isOnDisk) {
      for (String name : stage.nodes.members()) {
        long capacity =
            SimulatedNodes.sizeOf(stage.diskOf(name).getPath("/data")) + (15 << 20) + (1 << 19);
        stage.nodes.freeSpace.put(name, directory -> capacity - SimulatedNodes.sizeOf(directory));
      }
    }
    stage.ledger.valueBytes = 40_000;
    boolean isFirst = stage.inTurn(List.of(true, true, true, false, false, false));
    Model model = isFirst ? Model.CONDITIONAL : stage.any(List.of(Model.values()));
    List<Key> keys = new ArrayList<>();
    do {
      assertThat(keys).as("values that have been accepted").hasSizeLessThan(50);
      keys.add(stage.ledger.newKey(model));
      stage.run(isOnDisk ? 260 : 5);
    } while (stage.await(stage.ledger.beginWrite(CLIENT, keys.get(keys.size() - 1), Change.PUT))
        == null);
    assertThat(keys).as("values that have been accepted").hasSizeGreaterThan(3);
    String process = stage.any(stage.processes());
    keys.forEach(key -> stage.read(process, List.of(key)));
    if (model == Model.CONDITIONAL) {
      // Together, their proposals need more memory than a full node has left. On disk, they rewrite
      // all values in one batch, which leaves large files in the log.
      keys.stream()
          .map(key ->
              stage.nodes.begin(
                  CLIENT, at -> at.conditional().compareAndDeleteAsync(key.name(), "other")))
          .toList()
          .forEach(stage::await);
    }
    keys.forEach(key -> stage.write(process, List.of(key), Change.DELETE));
    stage.run(2_000);
    stage.write(process, List.of(stage.ledger.newKey(model)), Change.PUT);
  }

  /** A burst of large reads meets a caller whose callbacks block, or that stops reading. */
  static void largeReads(Stage stage) {
    stage.nodeOptions = node -> node.memoryBytes(BUDGET);
    stage.form();
    stage.ledger.valueBytes = LARGE_VALUE;
    List<Key> keys = stage.fill(4);
    requireBoundedMemory(stage);
    for (String reader : stage.shuffled(stage.nodes.members()).subList(0, 2)) {
      Key key = stage.any(keys);
      if (stage.random.nextBoolean()) {
        stage.read(reader, List.of(key));
      }
      stage.run(10);
      Runnable unblock = stage.nodes.blockCallbacks(reader);
      List<CompletableFuture<@Nullable Throwable>> reads = new ArrayList<>();
      int pauseMillis = stage.any(List.of(0, 10));
      for (int i = 0; i < 70; i++) {
        reads.add(stage.ledger.beginRead(reader, key));
        stage.run(pauseMillis);
      }
      stage.run(500);
      unblock.run();
      assertThat(reads.stream().filter(read -> stage.await(read) == null).count() * LARGE_VALUE)
          .as("bytes that were held for blocked callbacks")
          .isBetween(1L, BUDGET);
      stage.read(reader, List.of(key));
    }
    List<Disturbance> pauses =
        stage.nodes.members().stream()
            .map(name -> stage.simulation.network().pause(name, CLIENT))
            .toList();
    Key key = stage.any(keys);
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      reads.add(stage.ledger.beginRead(CLIENT, key));
      stage.run(i < 60 ? 0 : 3);
    }
    stage.run(100);
    pauses.forEach(Disturbance::end);
    reads.forEach(stage::await);
    if (stage.inTurn(List.of(true, false))) {
      readLargePages(stage, key.model());
    } else {
      writeInABurst(stage);
    }
  }

  private static void readLargePages(Stage stage, Model model) {
    stage.ledger.newKeys(model, 12).forEach(key -> stage.write(CLIENT, List.of(key), Change.PUT));
    Page<String, ?> page =
        stage.blocking(
            CLIENT,
            at -> model == Model.SIBLINGS ? at.all().scan("") : at.bucketOf(model).scan(""));
    assertThat(page.entries().size()).as("large values in one page").isLessThan(8);
    stage.scan(stage.any(stage.processes()));
  }

  private static void writeInABurst(Stage stage) {
    String value = "x".repeat(LARGE_VALUE);
    String writer = stage.any(stage.nodes.members());
    List<CompletableFuture<Boolean>> writes =
        stage.await(
            stage.nodes.begin(
                writer,
                at ->
                    CompletableFuture.completedFuture(
                        Stream.generate(() ->
                                at.linear()
                                    .putAsync("burst", value)
                                    .handle(
                                        (done, failure) -> failure instanceof OverloadedException))
                            .limit(60)
                            .toList())));
    assertThat(writes.stream().filter(isRejected -> !stage.await(isRejected)).count() * LARGE_VALUE)
        .as("bytes of the writes that were admitted together")
        .isBetween(1L, BUDGET);
  }

  /** A replica takes nothing while large values are written. Afterwards, calls depend on it. */
  static void unresponsivePeer(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.nodeOptions = node -> node.memoryBytes(BUDGET);
    stage.clientOptions = client -> client.memoryBytes(BUDGET);
    stage.form();
    stage.ledger.valueBytes = LARGE_VALUE;
    Key key = stage.ledger.newKey(stage.any(List.of(Model.values())));
    List<String> members = stage.shuffled(stage.nodes.members());
    String writer = stage.any(List.of(members.get(1), CLIENT));
    Outage outage =
        stage.storage != BucketStorage.MEMORY && stage.random.nextInt(3) > 0
            ? Outage.DISK_HUNG
            : Outage.CUT_OFF;
    requireBoundedMemory(stage);
    Runnable end = stage.begin(outage, members.get(0));
    stage.run(asksOneReplica(key) ? Stage.DETECTION_MILLIS : 0);
    for (int i = 0; i < 60; i++) {
      stage.write(writer, List.of(key), Change.PUT);
    }
    if (stage.random.nextBoolean()) {
      stage.simulation.network().resetConnections(writer, members.get(0));
    }
    end.run();
    stage.converge();
    stage.reconnect();
    end = stage.begin(Outage.SUSPENDED, members.get(2));
    stage.run(Stage.DETECTION_MILLIS);
    stage.write(writer, List.of(key), Change.PUT);
    stage.read(writer, List.of(key));
    end.run();
  }

  /** Asks the connections too, because a budget shows only what was reported to it. */
  private static void requireBoundedMemory(Stage stage) {
    List<String> members = stage.processes();
    for (String name : members) {
      KvRuntime runtime = stage.nodes.incarnation(name).runtime();
      Peers peers = (Peers) Stage.fieldOf(runtime, "peers");
      Links links = stage.linksOf(name);
      Channel channel = (Channel) Stage.fieldOf(links, "channel");
      stage.simulation.always(
          name + " keeps to its memory budget",
          () ->
              runtime.budget.used() <= runtime.budget.limit() * 5 / 4
                  && links.all().stream()
                          .mapToLong(peer -> peers.unsentBytes(peer.name, channel))
                          .sum()
                      <= runtime.budget.limit());
    }
  }
}
