package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.KeyValueStore;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.VirtualGroup;
import io.ashlar.raft.VirtualNodes;
import io.ashlar.raft.client.Backup;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Adds the operations of a member's own client to the {@link HistoryClients}, one after the other,
 * and makes disks hang or fill up. Each is counted under its name when it succeeds.
 */
final class Administrator implements RaftSimulation.Workload {
  enum Step {
    PIPELINED_COMMANDS,
    QUERY_IN_A_MEMBER,
    MEMBERS,
    ADD_AND_REMOVE_A_LEARNER,
    CANCEL_AN_ADDITION,
    TRANSFER_LEADERSHIP,
    BACKUP_RESTORE_AND_RECOVER,
    ONE_DISK_HANGS,
    ALL_DISKS_HANG,
    ONE_DISK_IS_FULL,
    ALL_DISKS_ARE_FULL
  }

  /** A member that never starts. An abandoned addition of it can take effect at any later time. */
  static final String ABSENT = "absent";

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_FAULT_MILLIS = 2_000;

  /** Ends a step whose call has failed, or whose member has crashed. */
  private static final class Abandoned extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final HistoryClients clients;
  private final SeededRandom random;
  private int pipelines;

  /** The member of the present step. */
  private int number;

  private RaftNode raft;

  Administrator(Simulation simulation, SimulatedCluster cluster) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.clients = new HistoryClients(simulation, cluster, 4, 300);
    this.random = simulation.random("administrator");
  }

  @Override
  public void runFor(Simulation unused, Duration time) {
    Duration end = simulation.elapsed().plus(time);
    List<Step> deck = new ArrayList<>();
    while (simulation.elapsed().compareTo(end) < 0) {
      if (deck.isEmpty()) {
        deck.addAll(List.of(Step.values()));
      }
      Step step = deck.remove(random.nextInt(deck.size()));
      if (attempt(() -> perform(step))) {
        simulation.reached(step.name());
      }
      removeAbsentMember();
    }
  }

  /** Runs an action at any voter after a pause, and returns whether it has succeeded. */
  private boolean attempt(Runnable action) {
    simulation.runFor(Duration.ofMillis(random.nextInt(1_000)));
    if (!cluster.audit().haveJoined()) {
      return false;
    }
    number = cluster.numberOf(anyVoter());
    raft = cluster.member(number).raft();
    if (raft == null) {
      return false;
    }
    try {
      action.run();
      return true;
    } catch (Abandoned e) {
      return false;
    }
  }

  private String anyVoter() {
    return cluster.voters().get(random.nextInt(cluster.voters().size()));
  }

  private void perform(Step step) {
    IntConsumer hang = this::hangDisk;
    IntConsumer fill = member -> cluster.member(member).fillDisk(random.nextInt(MAX_FAULT_MILLIS));
    switch (step) {
      case PIPELINED_COMMANDS -> pipeline();
      case QUERY_IN_A_MEMBER -> query();
      case MEMBERS ->
          assertThat(MemberReport.decode(request(Request.Kind.MEMBERS, new byte[1])))
              .hasSizeGreaterThanOrEqualTo(3);
      case ADD_AND_REMOVE_A_LEARNER -> {
        start(() ->
            raft.client().changeAsync(MembershipChange.addLearner(ClusterPlan.member(ABSENT))));
        cancelAddition();
      }
      case CANCEL_AN_ADDITION -> {
        CompletableFuture<Void> addition =
            start(
                () -> raft.client().changeAsync(MembershipChange.add(ClusterPlan.member(ABSENT))));
        cancelAddition();
        simulation.runUntil(addition::isDone, Duration.ofSeconds(1));
        assertThat(addition.isDone() && !addition.isCompletedExceptionally())
            .as("a member that never ran has become a voter")
            .isFalse();
      }
      case TRANSFER_LEADERSHIP ->
          await(() -> raft.client().changeAsync(MembershipChange.transferLeadership(anyVoter())));
      case BACKUP_RESTORE_AND_RECOVER -> backUp();
      case ONE_DISK_HANGS -> hang.accept(number);
      case ALL_DISKS_HANG -> IntStream.rangeClosed(1, cluster.size()).forEach(hang);
      case ONE_DISK_IS_FULL -> fill.accept(number);
      case ALL_DISKS_ARE_FULL -> IntStream.rangeClosed(1, cluster.size()).forEach(fill);
    }
  }

  private void hangDisk(int member) {
    long millis = random.nextInt(MAX_FAULT_MILLIS);
    cluster.member(member).setDiskDelay(millis);
    simulation
        .executor()
        .schedule(() -> cluster.member(member).setDiskDelay(0), millis, TimeUnit.MILLISECONDS);
  }

  /** Begins a call in the process of the present member. */
  private <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
    return CompletableFuture.supplyAsync(call, cluster.node(number).executor())
        .thenCompose(future -> future);
  }

  private <T> T await(Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result = start(call);
    simulation.runUntil(
        () -> result.isDone() || !cluster.runs(number, raft), Duration.ofNanos(PATIENCE_NANOS));
    if (!result.isDone() || !cluster.runs(number, raft)) {
      throw new Abandoned();
    }
    try {
      return result.join();
    } catch (CompletionException e) {
      // The leader rejects a change with an IllegalArgumentException, and a stopped member any
      // call.
      assertThat(e.getCause())
          .isInstanceOfAny(
              RaftException.class, IllegalArgumentException.class, IllegalStateException.class);
      throw new Abandoned();
    }
  }

  private byte[] request(Request.Kind kind, byte[] bytes) {
    return await(() -> Caller.of(raft.client()).call(kind, bytes, PATIENCE_NANOS));
  }

  /** Each command returns the value before it, which shows what was applied until then. */
  private void pipeline() {
    KeyValueStore.Client store = new KeyValueStore.Client(raft.client());
    String key = "pipeline" + pipelines++;
    List<CompletableFuture<String>> results = new ArrayList<>();
    await(() -> {
      for (int i = random.nextInt(20); i >= 0; i--) {
        results.add(store.appendAsync(key, results.size() + ";"));
      }
      return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
    });
    StringBuilder expected = new StringBuilder();
    for (int i = 0; i < results.size(); i++) {
      assertThat(results.get(i))
          .as("the commands of one client")
          .isCompletedWithValue(expected.toString());
      expected.append(i).append(';');
    }
    assertThat(await(() -> store.getAsync(key))).isEqualTo(expected.toString());
  }

  private void query() {
    String key = HistoryClients.KEYS.get(random.nextInt(HistoryClients.KEYS.size()));
    var call =
        clients.recorder().invoke(clients.recorder().newProcess(), new KeyValueModel.Get(key));
    call.ok(Reply.value(await(() -> new KeyValueStore.Client(raft.client()).getAsync(key))));
  }

  private boolean hasAbsentMember() {
    return cluster.audit().membership().members().stream()
        .anyMatch(member -> member.name().equals(ABSENT));
  }

  private void cancelAddition() {
    if (!simulation.runUntil(this::hasAbsentMember, Duration.ofNanos(PATIENCE_NANOS))) {
      throw new Abandoned();
    }
    await(() -> raft.client().changeAsync(MembershipChange.remove(ABSENT)));
    assertThat(cluster.voters()).doesNotContain(ABSENT);
  }

  private void removeAbsentMember() {
    for (int left = 100; left > 0 && hasAbsentMember(); left--) {
      attempt(this::cancelAddition);
    }
  }

  /** In the history, a backup is a read of each key, whose value a restored group supplies. */
  private void backUp() {
    long committed = cluster.audit().committed();
    var reads =
        HistoryClients.KEYS.stream()
            .map(key ->
                clients
                    .recorder()
                    .invoke(clients.recorder().newProcess(), new KeyValueModel.Get(key)))
            .toList();
    CrashFileSystem disk = CrashFileSystem.create();
    long index;
    try {
      index = Backup.write(bytes -> request(Request.Kind.BACKUP, bytes), disk.getPath("/backup"));
    } catch (NoLeaderException e) {
      throw new Abandoned();
    }
    assertThat(index).as("the last entry of a backup").isGreaterThanOrEqualTo(committed);
    List<String> values = restore(disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/backup"));
    for (int i = 0; i < reads.size(); i++) {
      reads.get(i).ok(Reply.value(values.get(i)));
    }
  }

  /** Restores a group from a backup, recovers it from one survivor, and returns its values. */
  private static List<String> restore(Path backup) {
    VirtualGroup group = new VirtualGroup();
    refound(
        group,
        directory -> {
          SnapshotStore.delete(directory);
          RaftRecovery.restore(backup, founderIn(directory));
        });
    List<String> restored =
        HistoryClients.KEYS.stream().map(key -> group.get("beta", key)).toList();
    group.put("alpha", "after the restore", "kept");
    long term = group.node("alpha").status().term();

    refound(group, directory -> RaftRecovery.recover(founderIn(directory), new KeyValueStore()));

    assertThat(HistoryClients.KEYS).map(key -> group.get("gamma", key)).isEqualTo(restored);
    assertThat(group.get("gamma", "after the restore")).isEqualTo("kept");
    assertThat(group.node(group.leader()).leadership().token().orElseThrow()).isGreaterThan(term);
    return restored;
  }

  private static Cluster founderIn(Path directory) {
    return Cluster.of("alpha", "alpha=alpha:7100").withDirectory(directory.getParent());
  }

  private static void refound(VirtualGroup group, VirtualGroup.FileChange founder) {
    VirtualNodes.NAMES.forEach(group::kill);
    group.restart("alpha", founder);
    group.restart("beta", SnapshotStore::delete);
    group.restart("gamma", SnapshotStore::delete);
    group.awaitVoters();
  }

  @Override
  public void check() {
    clients.assertLinearizable();
  }
}
