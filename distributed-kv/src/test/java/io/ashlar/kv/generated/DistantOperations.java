package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.network.simulation.Regions;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Administers a cluster that spans {@link Regions}, while a client writes without a pause. Each
 * operation must succeed at its first attempt, and no write may fail, except that some can have an
 * unknown outcome when a node crashes.
 */
final class DistantOperations {
  private enum Operation {
    JOIN_AND_LEAVE,
    REPLACE,
    /** The leader of the metadata group is replaced, so it must transfer its leadership. */
    TRANSFER,
    HEAL,
    BACKUP
  }

  private static final int WRITE_INTERVAL_MILLIS = 10;
  private static final int INITIAL_KEYS = 200;
  private static final int METADATA_INTERVAL_MILLIS = 10;
  private static final StoredType BYTES = new StoredType("byte[]", 0, "");
  private static final Request.Define SCRATCH_BUCKET =
      new Request.Define("scratch", Model.LINEARIZABLE, null, 0, BYTES, BYTES);

  /** The default timeout, plus the time that the client needs to learn of a change. */
  private static final int WRITE_TIMEOUT_MILLIS = 4_000;

  /** A write can carry its value several times, because it first reads the old one. */
  private static final int VALUES_PER_WRITE = 3;

  private final Stage stage;
  private final Regions regions;

  /** The keys without a write in flight, because the ledger allows one writer for each key. */
  private final Queue<Key> idleKeys = new ArrayDeque<>();

  private final List<Throwable> failures = new ArrayList<>();

  private boolean hasNodeCrashed;

  private Future<?> metadataWrite = CompletableFuture.completedFuture(null);

  private DistantOperations(Stage stage) {
    this.stage = stage;
    regions = new Regions(stage.simulation);
  }

  static SimulationCheck check() {
    return Episode.check(stage -> new DistantOperations(stage).performAll());
  }

  private void performAll() {
    stage.form();
    double maxRate = regions.downloadRate(Entries.PAGE_BYTES) / 2;
    int maxValueBytes = (int) (maxRate * WRITE_INTERVAL_MILLIS / 1_000 / VALUES_PER_WRITE);
    stage.ledger.valueBytes = stage.any(List.of(5, maxValueBytes));
    idleKeys.addAll(stage.fill(INITIAL_KEYS));
    Future<?> writes =
        stage
            .simulation
            .executor()
            .scheduleAtFixedRate(this::write, 0, WRITE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    for (Operation operation : stage.shuffled(List.of(Operation.values()))) {
      try {
        perform(operation);
        assertThat(failures).as("failed writes").isEmpty();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(operation + " with " + regions + ": " + e, e);
      }
      stage.simulation.reached(operation + " with " + regions.layout());
    }
    writes.cancel(false);
    stage.runUntil("all writes have ended", () -> idleKeys.size() == stage.ledger.keys().size());
    stage.finish();
  }

  private void write() {
    Key key = idleKeys.isEmpty() ? stage.ledger.newKey(Model.LINEARIZABLE) : idleKeys.remove();
    stage
        .ledger
        .beginWrite(CLIENT, key, Change.PUT)
        .thenAccept(failure -> {
          idleKeys.add(key);
          if (failure != null && !isDocumented(key, failure)) {
            failures.add(failure);
          }
        });
  }

  /** These writes begin at one replica, and cannot be retried if its response is lost. */
  private boolean isDocumented(Key key, Throwable failure) {
    boolean beginsAtOneReplica = key.model() == Model.SIBLINGS || key.model() == Model.CONDITIONAL;
    return hasNodeCrashed && beginsAtOneReplica && failure instanceof UnknownOutcomeException;
  }

  private void perform(Operation operation) {
    String member = stage.any(stage.nodes.members());
    regions.arrange(member);
    hasNodeCrashed = operation == Operation.HEAL;
    switch (operation) {
      case JOIN_AND_LEAVE -> {
        admitNextNode(ClusterChange::join);
        regions.arrange(member);
        change(ClusterChange.leave(member));
      }
      case REPLACE -> admitNextNode(joiner -> ClusterChange.replace(member, joiner));
      case TRANSFER -> {
        String leader = metadataLeader();
        admitNextNode(joiner -> ClusterChange.replace(leader, joiner));
        assertThat(metadataLeader()).isNotEqualTo(leader);
      }
      case HEAL -> heal(member);
      case BACKUP -> backUp(stage.any(List.of(CLIENT, member)));
    }
  }

  private void admitNextNode(Function<String, ClusterChange> admission) {
    Host joiner = stage.hostOf(stage.nextNode());
    stage.startNextNode();
    regions.arrange(joiner.name());
    change(
        admission
            .apply(SimulatedNodes.member(joiner.name()))
            .withPlacement(joiner.zone(), joiner.weight()));
  }

  private void change(ClusterChange change) {
    stage.administer(CLIENT, store -> store.change(change));
    assertThat(stage.nodes.topology().isMoving()).as("whether partitions still move").isFalse();
    stage.run(WRITE_TIMEOUT_MILLIS);
  }

  private String metadataLeader() {
    return stage.blocking(CLIENT, at -> at.store().status()).nodes().stream()
        .filter(ClusterStatus.Node::leadsGroup)
        .findAny()
        .orElseThrow()
        .name();
  }

  private void heal(String member) {
    String survivor = stage.any(Stage.without(stage.nodes.members(), List.of(member)));
    Future<?> metadataWrites =
        stage
            .simulation
            .executor()
            .scheduleAtFixedRate(
                () -> createOrDropBucket(survivor),
                0,
                METADATA_INTERVAL_MILLIS,
                TimeUnit.MILLISECONDS);
    stage.restart(member, CrashKind.DISK_LOSS);
    stage.nodes.awaitHealthy();
    metadataWrites.cancel(false);
    stage.run(WRITE_TIMEOUT_MILLIS);
  }

  /** Writes of values bypass the metadata group, so only such requests keep its log growing. */
  private void createOrDropBucket(String node) {
    if (!metadataWrite.isDone()) {
      return;
    }
    BucketDefinition existing = stage.nodes.topology().bucket(SCRATCH_BUCKET.name());
    Request request = existing == null ? SCRATCH_BUCKET : new Request.Drop(existing.id());
    metadataWrite = stage.nodes.begin(node, at -> at.runtime().requestAsync(request));
  }

  private void backUp(String process) {
    long saved =
        stage.blocking(
            process, at -> at.store().backup(CrashFileSystem.create().getPath("/backup")));
    assertThat(saved).as("values in the backup").isGreaterThanOrEqualTo(INITIAL_KEYS);
  }
}
