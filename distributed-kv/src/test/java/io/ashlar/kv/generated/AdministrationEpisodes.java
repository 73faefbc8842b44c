package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.Context;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Episodes about backups and dropped buckets. */
final class AdministrationEpisodes {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(30);
  private static final Duration CLOCK_ERROR = Duration.ofHours(2);

  private AdministrationEpisodes() {}

  /** A backup of several pages includes a replica that lags, and is restored to another cluster. */
  static void backup(Stage stage) {
    stage.founders = stage.replicas;
    stage.partitions = stage.any(List.of(1, 2));
    stage.form();
    boolean isCrowded = stage.random.nextInt(3) == 0;
    stage.ledger.valueBytes = isCrowded ? 1_200 : 25_000;
    List<Model> models =
        stage.inTurn(
            List.of(
                List.of(Model.values()),
                List.of(Model.LINEARIZABLE, Model.SIBLINGS, Model.CONDITIONAL)));
    List<Key> keys = new ArrayList<>(stage.ledger.newKeys(stage.any(models), isCrowded ? 500 : 40));
    models.forEach(model -> keys.addAll(stage.ledger.newKeys(model, 3)));
    stage.write(CLIENT, stage.shuffled(keys).subList(0, keys.size() / 2), Change.PUT);
    stage.ledger.timeToLive = TIME_TO_LIVE;
    Key expiring = stage.fill(1).get(0);
    stage.ledger.timeToLive = null;

    List<String> members = stage.shuffled(stage.nodes.members());
    List<String> lagging = members.subList(0, stage.minority());
    List<String> others = Stage.without(members, lagging);
    stage.cut(lagging, others);
    stage.run(3_000);
    stage.change(others.get(0), keys);
    // The client then needs the replicas that lag.
    stage.cut(List.of(CLIENT), stage.random.nextBoolean() ? List.of() : others.subList(0, 1));
    if (stage.random.nextBoolean()) {
      stage.simulation.node(CLIENT).clock().jump(CLOCK_ERROR);
    }
    stage.scan(CLIENT);
    CrashFileSystem disk = CrashFileSystem.create();
    Path file = disk.getPath("/backup");
    long values;
    try {
      values = stage.blocking(CLIENT, at -> at.store().backup(file));
    } catch (NotEnoughReplicasException e) {
      return; // The client is cut off from the leader of the metadata group.
    }
    if (stage.random.nextBoolean()) {
      disk.injectAt(
          stage.random.nextInt(1, 3),
          FileFault.noSpace(),
          stage.any(List.of(OperationKind.WRITE, OperationKind.FORCE)));
      assertThatThrownBy(() -> stage.administer(CLIENT, store -> store.backup(file)))
          .isInstanceOf(UncheckedIOException.class);
      stage.simulation.reached("a backup has failed");
    }
    restore(
        stage,
        disk.crash(CrashPolicy.LOSE_UNSYNCED, stage.random).getPath("/backup"),
        values,
        expiring);
  }

  private static void restore(Stage stage, Path file, long values, Key expiring) {
    Stage other = new Stage(SimulatedNodes.simulation(stage.random.nextLong()));
    try {
      other.replicas = 3;
      other.founders = 3;
      other.form();
      String process = other.any(other.processes());
      other.simulation.node(process).clock().jump(CLOCK_ERROR);
      Path damaged = damagedCopyOf(file, stage.random);
      assertThatThrownBy(() -> other.administer(process, store -> store.restore(damaged)))
          .isInstanceOf(KvException.class);
      // A process with a wrong clock can write everything but timestamps.
      if (stage.ledger.keys().stream().anyMatch(key -> key.model() == Model.LAST_WRITE_WINS)) {
        other.simulation.node(process).clock().jump(CLOCK_ERROR.negated());
      }
      assertThat(other.<Long>blocking(process, at -> at.store().restore(file)))
          .as("restored values")
          .isEqualTo(values);
      assertThat(other.<Long>blocking(CLIENT, stage.ledger::requireScans)).isEqualTo(values);
      stage.simulation.reached("a backup was restored");
      other.simulation.nodes().forEach(node -> node.clock().jump(CLOCK_ERROR));
      other.run(600);
      assertThat(other.<String>blocking(CLIENT, at -> at.linear().get(expiring.name())))
          .as("a restored value after its time to live")
          .isNull();
    } finally {
      other.nodes.release();
    }
  }

  private static Path damagedCopyOf(Path file, SeededRandom random) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      if (random.nextBoolean()) {
        bytes[random.nextInt(bytes.length)] ^= 1;
      } else {
        int endRecordBytes = 9;
        bytes =
            Arrays.copyOf(
                bytes,
                random.nextBoolean()
                    ? bytes.length - endRecordBytes
                    : random.nextInt(bytes.length));
      }
      return Files.write(file.resolveSibling("damaged"), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SiblingBucket<String, String> openDoomed(Stage stage, String process) {
    return stage.blocking(
        process,
        at ->
            at.store()
                .siblingBucket(
                    "doomed",
                    String.class,
                    String.class,
                    BucketOptions.ofDefaults().withStorage(stage.storage)));
  }

  private static List<String> bucketsOf(Stage stage, String process) {
    return stage.blocking(
        process,
        at ->
            at.runtime().latestTopology().buckets().stream().map(BucketDefinition::name).toList());
  }

  /** A bucket is dropped while replicas are away, and its name is used again. */
  static void drop(Stage stage) {
    stage.founders = stage.any(List.of(stage.founders, 5));
    stage.form();
    stage.fill(6);
    List<String> members = stage.shuffled(stage.nodes.members());
    String away = members.get(0);
    SiblingBucket<String, String> old = openDoomed(stage, CLIENT);
    SiblingBucket<String, String> oldAtNode = openDoomed(stage, away);
    List<String> keys = IntStream.range(0, 8).mapToObj(i -> "k" + i).toList();
    keys.forEach(key -> stage.blocking(CLIENT, at -> old.merge(key, none -> "old")));
    Context context = stage.blocking(away, at -> oldAtNode.get("k0")).context();
    stage.converge();

    boolean isMajorityAway = stage.founders == 5;
    Runnable end =
        isMajorityAway
            ? stage.isolate(members.subList(0, 2))::end
            : stage.begin(
                stage.any(List.of(Outage.KILLED, Outage.CUT_OFF, Outage.SUSPENDED)), away);
    stage.run(3_000);
    String dropper = stage.any(List.of(CLIENT, members.get(2)));
    try {
      assertThat(stage.<Boolean>blocking(dropper, at -> at.store().dropBucket("doomed"))).isTrue();
      for (String key : isMajorityAway ? keys : List.<String>of()) {
        stage
            .nodes
            .begin(away, at -> oldAtNode.putAsync(key, "late", oldAtNode.emptyContext(key)))
            .thenRun(() ->
                stage.simulation.always("a dropped bucket acknowledges no write", () -> false));
      }
      stage.run(500);
    } catch (UnknownOutcomeException e) {
      assertThat(isMajorityAway).as("whether a majority is away after %s", e).isTrue();
      stage.simulation.reached("a drop was not confirmed");
    }
    end.run();
    stage.reconnect();
    if (stage.storage != BucketStorage.MEMORY && stage.random.nextBoolean()) {
      stage.crashAll();
      stage.reconnect();
    }
    assertThatThrownBy(() -> stage.blocking(CLIENT, at -> old.merge("k0", values -> "late")))
        .hasMessageContaining("was dropped");
    assertThat(bucketsOf(stage, away)).doesNotContain("doomed");

    SiblingBucket<String, String> fresh = openDoomed(stage, away);
    assertThat(stage.<Long>blocking(away, at -> fresh.size()))
        .as("the size of a new bucket")
        .isZero();
    stage.administer(away, store -> fresh.put("k0", "first", fresh.emptyContext("k0")));
    stage.administer(away, store -> fresh.put("k0", "second", context));
    stage.administer(CLIENT, store -> old.drop());
    assertThatThrownBy(() -> stage.blocking(CLIENT, at -> old.get("k0")))
        .hasMessageContaining("was dropped");
    assertThat(stage.blocking(away, at -> fresh.get("k0")).values())
        .containsExactlyInAnyOrder("first", "second");
    dropDuringABackup(stage);
    dropThroughANewClient(stage, away);
  }

  /** A client opens a bucket before it knows its cluster, and its first call is the drop. */
  private static void dropThroughANewClient(Stage stage, String node) {
    if (stage.random.nextBoolean()) {
      openDoomed(stage, node);
    }
    stage.restart(CLIENT, CrashKind.PROCESS_KILL);
    SiblingBucket<String, String> early = openDoomed(stage, CLIENT);
    stage.administer(CLIENT, store -> early.drop());
    assertThatThrownBy(() -> stage.blocking(CLIENT, at -> early.get("k0")))
        .hasMessageContaining("was dropped");
    stage.run(300);
    SiblingBucket<String, String> fresh = openDoomed(stage, node);
    stage.blocking(node, at -> fresh.merge("k0", none -> "new"));
    stage.administer(CLIENT, store -> early.drop());
    assertThat(stage.blocking(node, at -> fresh.get("k0")).values()).containsExactly("new");
  }

  private static void dropDuringABackup(Stage stage) {
    Request drop = new Request.Drop(stage.nodes.topology().bucket("doomed").id());
    List<String> members = stage.nodes.members();
    members.forEach(name -> stage.delay(CLIENT, name, 40));
    stage
        .simulation
        .executor()
        .schedule(
            () -> stage.nodes.begin(members.get(0), at -> at.runtime().requestAsync(drop)),
            stage.random.nextInt(40, 100),
            TimeUnit.MILLISECONDS);
    try {
      stage.administer(CLIENT, store -> store.backup(CrashFileSystem.create().getPath("/backup")));
    } catch (KvException e) {
      assertThat(e).hasMessageContaining("was dropped");
    }
    stage.drawDelays(List.of(1));
    stage.run(500);
    assertThat(bucketsOf(stage, CLIENT)).doesNotContain("doomed");
  }

  /** A process has not heard of a new bucket yet. It may have led the metadata group until then. */
  static void outdatedAdministrator(Stage stage) {
    stage.form();
    for (int round = 0; round < 3; round++) {
      String leader =
          stage.blocking(CLIENT, at -> at.store().status()).nodes().stream()
              .filter(ClusterStatus.Node::leadsGroup)
              .findAny()
              .orElseThrow()
              .name();
      String outdated = stage.any(List.of(leader, stage.any(stage.processes())));
      List<String> others = Stage.without(stage.nodes.members(), List.of(outdated));
      boolean isSuspended = stage.random.nextBoolean();
      Runnable resume = isSuspended ? stage.begin(Outage.SUSPENDED, outdated) : () -> {};
      List<Disturbance> pauses =
          others.stream().map(name -> stage.simulation.network().pause(name, outdated)).toList();
      String name = "late " + round;
      String creator = others.get(0);
      stage.nodes.await(
          "the bucket has a value",
          () ->
              !stage
                  .nodes
                  .call(
                      creator,
                      at ->
                          at.store()
                              .bucket(name, String.class, String.class)
                              .putAsync("key", "value"))
                  .isCompletedExceptionally());
      resume.run();
      stage
          .simulation
          .executor()
          .schedule(() -> pauses.forEach(Disturbance::end), 1_500, TimeUnit.MILLISECONDS);
      if (stage.random.nextBoolean()) {
        assertThat(
                stage.<Long>blocking(
                    outdated, at -> at.store().backup(CrashFileSystem.create().getPath("/backup"))))
            .as("values in the backup")
            .isOne();
        stage.administer(creator, store -> store.dropBucket(name));
      } else {
        assertThat(stage.<Boolean>blocking(outdated, at -> at.store().dropBucket(name)))
            .as("whether the bucket was found")
            .isTrue();
      }
      stage.reconnect();
      assertThat(bucketsOf(stage, creator)).doesNotContain(name);
    }
  }
}
