package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Cell;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Episodes in which the writes of a conditional bucket compete. */
final class ConditionalEpisodes {
  private static final int CALLERS = 8;
  private static final int INCREMENTS = 10;

  private ConditionalEpisodes() {}

  /** Eight callers increment one key without a fault, while others read it and a client starts. */
  static void contention(Stage stage) {
    stage.clientOptions = client -> client.startupWait(Duration.ofSeconds(3));
    stage.form();
    stage.run(1_000);
    stage.drawDelays(List.of(1, 1, 2, 5));
    String proposer = replicasOf(stage, "sum").get(0);
    int id = stage.nodes.topology().member(proposer).id();
    stage.simulation.always(
        "only the first replica proposes",
        () -> {
          Cell cell = cellAt(stage, proposer, "sum");
          return cell == null || (cell.ballot().writer() >>> Cell.MEMBER_SHIFT) == id;
        });
    stage.delay(proposer, CLIENT, 150); // The new client reaches the other replicas first.
    stage.restart(CLIENT, CrashKind.PROCESS_KILL);
    List<String> processes = stage.processes();
    List<CompletableFuture<?>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      int[] left = {INCREMENTS};
      callers.add(
          stage.nodes.begin(
              processes.get(i % processes.size()),
              at -> repeat(at, () -> left[0]-- > 0, ConditionalEpisodes::increment)));
    }
    boolean[] isReading = {true};
    List<CompletableFuture<?>> readers = new ArrayList<>();
    for (String process : Stream.concat(processes.stream(), processes.stream()).toList()) {
      stage.run(1);
      readers.add(
          stage.nodes.begin(
              process,
              at -> repeat(at, () -> isReading[0], in -> in.conditional().getAsync("sum"))));
    }
    for (int i = 0; i < 15; i++) {
      callers.addAll(callImpatiently(stage, stage.any(stage.nodes.members())));
    }
    stage.delay(proposer, CLIENT, 1);
    callers.forEach(stage::await);
    assertThat(stage.<String>blocking(CLIENT, at -> at.conditional().get("sum")))
        .isEqualTo(Integer.toString(CALLERS * INCREMENTS));

    stage.run(400);
    long counter = cellAt(stage, proposer, "sum").counter();
    stage.run(100);
    assertThat(cellAt(stage, proposer, "sum").counter())
        .as("the tag of a key that is only read")
        .isEqualTo(counter);
    isReading[0] = false;
    readers.forEach(stage::await);
  }

  /**
   * Makes a call with a short deadline, which once sent other callers to a rival proposer, and
   * returns the calls that follow it.
   */
  private static List<CompletableFuture<?>> callImpatiently(Stage stage, String node) {
    Deadline deadline =
        Deadline.after(
            Duration.ofMillis(stage.random.nextInt(1, 30)),
            stage.simulation.node(node).clock().ticker());
    String key = "fresh " + stage.random.nextInt();
    stage.nodes.begin(
        node, at -> deadline.callAsync(() -> at.conditional().putAsync(key, "first")));
    List<CompletableFuture<?>> others = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      stage.run(4);
      others.add(
          stage.nodes.begin(
              stage.any(stage.nodes.members()), at -> at.conditional().putAsync(key, "later")));
    }
    return others;
  }

  /** A caller with a slow link can lose for a whole timeout. That call must have had no effect. */
  private static CompletableFuture<String> increment(Incarnation at) {
    return at.conditional()
        .updateAsync("sum", sum -> Integer.toString(sum == null ? 1 : Integer.parseInt(sum) + 1))
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof OverloadedException
                ? increment(at)
                : CompletableFuture.failedFuture(failure));
  }

  private static CompletableFuture<?> repeat(
      Incarnation at, BooleanSupplier continues, Function<Incarnation, CompletableFuture<?>> call) {
    return continues.getAsBoolean()
        ? call.apply(at).thenCompose(done -> repeat(at, continues, call))
        : CompletableFuture.completedFuture(true);
  }

  private static List<String> replicasOf(Stage stage, String key) {
    return StoredCells.replicasOf(stage.nodes.topology(), "conditional", key).current().stream()
        .map(stage.nodes.topology()::nameOf)
        .toList();
  }

  private static Cell cellAt(Stage stage, String node, String key) {
    return StoredCells.cellOf(
        stage.nodes.server(node), StoredCells.keyOf(stage.nodes.topology(), "conditional", key));
  }

  /** Processes disagree about the first live replica, so two nodes propose for the same keys. */
  static void rivalProposers(Stage stage) {
    stage.founders = stage.replicas;
    stage.partitions = 1;
    stage.form();
    List<String> replicas = replicasOf(stage, "");
    List<String> misled = stage.any(List.of(List.of(CLIENT), List.of(CLIENT, replicas.get(1))));
    stage.cut(misled, replicas.subList(0, 1));
    stage.run(Stage.DETECTION_MILLIS);
    Workload workload = new Workload(stage.simulation, stage.nodes);
    workload.useOnlyTheConditionalBucket();
    workload.startDensely(stage.any(List.of(0, 0, 300)));
    for (int round = 0; round < 7; round++) {
      stage.drawDelays(List.of(1, 1, 2, 5, 15));
      stage.run(stage.random.nextInt(200, 500));
      // A caller then cannot know whether a live proposer has applied its writes.
      stage.simulation.network().resetConnections(CLIENT, replicas.get(1));
      stage.run(200);
      if (round % 2 == 1) {
        workload.switchToNewConditionalKeys();
      }
      if (round == 3 && stage.random.nextBoolean()) {
        stage.restart(replicas.get(2), stage.any(List.of(CrashKind.values())));
      }
    }
    workload.stop();
    stage.simulation.network().heal();
    stage.drawDelays(List.of(1));
    stage.run(3_500);
    stage.converge();
    stage.reconnect();
    workload.check();
  }

  /**
   * Two writes get stuck, each on one replica, and the second has not seen the first. Anti-entropy
   * then spreads the first one to a majority, although only the second can still be decided.
   */
  static void undecidedWrites(Stage stage) {
    stage.replicas = 3;
    stage.founders = 3;
    stage.partitions = 1;
    stage.nodeOptions = node -> node.timeout(Duration.ofMillis(400));
    stage.form();
    stage.ledger.valueBytes = stage.any(List.of(5, 1_000));
    Key key = stage.ledger.newKey(Model.CONDITIONAL);
    boolean isPresent = stage.random.nextBoolean();
    if (isPresent) {
      stage.write(CLIENT, List.of(key), Change.PUT);
    }
    stage.converge();
    List<String> replicas = stage.ledger.replicasOf(key);
    String bystander = replicas.get(2);
    Disturbance first =
        strand(
            stage,
            replicas.get(0),
            key,
            isPresent && stage.random.nextBoolean() ? Change.DELETE : Change.PUT);
    stage.run(Stage.DETECTION_MILLIS);
    strand(stage, replicas.get(1), key, Change.PUT);
    first.end();
    stage.run(stage.any(List.of(3_000, 8_000)));
    if (stage.storage != BucketStorage.MEMORY && stage.random.nextBoolean()) {
      stage.restart(bystander, CrashKind.PROCESS_KILL);
      stage.run(8_000);
    }
    if (stage.inTurn(List.of(true, false))) {
      stage.read(CLIENT, List.of(key));
    } else {
      List<String> values =
          stage.blocking(
              CLIENT,
              at ->
                  at.conditional().entries().stream()
                      .filter(entry -> entry.getKey().equals(key.name()))
                      .map(Map.Entry::getValue)
                      .toList());
      stage.ledger.observe("a scan", key, values);
    }
    stage.ledger.forgetUndecided(key);
  }

  /**
   * Callers retry "pending" until it succeeds, and then write "paid". Their first proposer, whose
   * time of day may be wrong, is paused or loses them. It must not write "pending" later.
   */
  static void abandonedWrites(Stage stage) {
    stage.partitions = 1;
    stage.form();
    stage.run(1_000);
    String proposer = replicasOf(stage, "").get(0);
    List<String> others = Stage.without(stage.nodes.members(), List.of(proposer));
    Duration clockError = Duration.ofHours(stage.random.nextInt(-1, 2));
    stage.simulation.node(proposer).clock().jump(clockError);
    stage.run(500);
    boolean isPaused = stage.inTurn(List.of(true, false));
    int delayMillis = isPaused ? stage.random.nextInt(40, 60) : 150;
    others.forEach(other -> stage.delay(proposer, other, delayMillis));
    Duration limit = Duration.ofMillis(isPaused ? stage.random.nextInt(300, 500) : 2_000);

    if (isPaused) {
      // The next write of these keys waits at the proposer, and has no ballot yet when that pauses.
      for (int order = 0; order < 10; order += 2) {
        String key = "order " + order;
        stage.nodes.begin(CLIENT, at -> at.conditional().putIfAbsentAsync(key, "new"));
      }
      stage.run(delayMillis);
    }
    List<CompletableFuture<?>> orders = new ArrayList<>();
    Runnable endFault = () -> {};
    for (int order = 0; order < 20; order++) {
      if (order == 10 && isPaused) {
        endFault = stage.begin(Stage.Outage.SUSPENDED, proposer);
      } else if (order == 10) {
        stage.simulation.network().resetConnections(CLIENT, proposer);
        stage.delay(CLIENT, proposer, 500); // so that the client does not return to it at once
      }
      String key = "order " + order;
      String payer = isPaused ? stage.any(others) : CLIENT;
      orders.add(
          putUntilAcknowledged(stage, CLIENT, key, "pending", limit)
              .thenCompose(done -> putUntilAcknowledged(stage, payer, key, "paid", limit)));
      stage.run(stage.random.nextInt(1, 5));
    }
    stage.run(stage.random.nextInt(1_700, 2_500));
    endFault.run();
    stage.drawDelays(List.of(1));
    orders.forEach(stage::await);
    stage.run(3_000);
    stage.reconnect();

    for (int order = 0; order < orders.size(); order++) {
      String key = "order " + order;
      assertThat(
              stage.<Boolean>blocking(CLIENT, at -> at.conditional().compareAndDelete(key, "paid")))
          .as("whether %s is still paid", key)
          .isTrue();
    }
    stage.simulation.node(proposer).clock().jump(clockError.negated());
  }

  private static CompletableFuture<Void> putUntilAcknowledged(
      Stage stage, String process, String key, String value, Duration limit) {
    Deadline deadline = Deadline.after(limit, stage.simulation.node(process).clock().ticker());
    return stage
        .nodes
        .begin(process, at -> deadline.callAsync(() -> putOrUpdate(stage, at, key, value)))
        .exceptionallyComposeAsync(
            failure -> putUntilAcknowledged(stage, process, key, value, limit),
            retry -> stage.simulation.executor().schedule(retry, 1, TimeUnit.MILLISECONDS));
  }

  private static CompletableFuture<Void> putOrUpdate(
      Stage stage, Incarnation at, String key, String value) {
    return stage.random.nextInt(3) > 0
        ? at.conditional().putAsync(key, value)
        : at.conditional().updateAsync(key, old -> value).thenAccept(result -> {});
  }

  /** Cuts a proposer off at the moment when only its own replica has accepted its write. */
  private static Disturbance strand(Stage stage, String proposer, Key key, Change change) {
    List<String> others =
        Stage.without(List.copyOf(stage.nodes.servers().keySet()), List.of(proposer));
    others.forEach(other -> stage.delay(proposer, other, 30));
    Cell before = cellAt(stage, proposer, key.name());
    long counter = before == null ? 0 : before.counter();
    CompletableFuture<?> write = stage.ledger.beginWrite(proposer, key, change);
    stage.runUntil(
        "the proposer has accepted",
        () ->
            write.isDone()
                || Stream.ofNullable(cellAt(stage, proposer, key.name()))
                    .anyMatch(cell -> cell.counter() > counter));
    Disturbance cut = stage.isolate(List.of(proposer));
    others.forEach(other -> stage.simulation.network().resetConnections(proposer, other));
    stage.await(write);
    others.forEach(other -> stage.delay(proposer, other, 1));
    return cut;
  }
}
