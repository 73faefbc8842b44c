package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine that keeps its sum and its index outside the member's directory. */
class DurableStateMachineTest {
  private final Map<String, Sum> disks = new HashMap<>();
  private final Set<String> pausedSnapshots = new HashSet<>();
  private final List<Runnable> pausedTasks = new ArrayList<>();
  private final VirtualGroup group = new VirtualGroup(this::configure);

  private Disturbance cut;

  private static final class Sum implements DurableStateMachine {
    long sum;
    long index;
    int calls;
    int snapshots;

    @Override
    public byte[] apply(long next, byte[] command) {
      calls++;
      index = next;
      sum += command[0];
      return Long.toString(sum).getBytes(UTF_8);
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public void clear() {
      sum = 0;
      index = 0;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      snapshots++;
      // Like the backup of a store, this includes the commands up to the time at which it runs.
      return () -> Files.write(folder.resolve("sum"), List.of("" + sum, "" + index));
    }

    @Override
    public void restore(Path folder) throws IOException {
      calls++;
      List<String> lines = Files.readAllLines(folder.resolve("sum"));
      sum = Long.parseLong(lines.get(0));
      index = Long.parseLong(lines.get(1));
    }
  }

  private void configure(SimulatedNode node, RaftNodeBuilder options) {
    Sum sum = disks.computeIfAbsent(node.name(), name -> new Sum());
    options.stateMachine(sum).executors(purpose -> executor(node, purpose, sum));
  }

  /** Holds back the task of a snapshot that has begun, while its member is paused. */
  private Executor executor(SimulatedNode node, String purpose, Sum sum) {
    Executor thread = node.executor(purpose);
    return task -> {
      if (purpose.equals("snapshots")
          && sum.snapshots > 0
          && pausedSnapshots.contains(node.name())) {
        pausedTasks.add(() -> thread.execute(task));
      } else {
        thread.execute(task);
      }
    };
  }

  private void add(String member) {
    group.result(group.node(member).client().callAsync(new byte[] {1}));
  }

  private long sumOn(String member) {
    return group.result(group.node(member).readAsync(() -> disks.get(member).sum));
  }

  @Test
  void restartNeitherRestoresNorReplays() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    group.result(group.node("beta").snapshotAsync());
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(2);

    group.restart("beta");
    add("alpha"); // in the session from before the restart

    assertThat(sumOn("beta")).isEqualTo(3);
    assertThat(disks.get("beta").calls).isEqualTo(3);
  }

  @Test
  void stateThatHasLostItsLastWritesCatchesUp() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    group.result(group.node("beta").snapshotAsync());
    add("alpha");

    group.restart("beta", directory -> disks.get("beta").clear());

    assertThat(sumOn("beta")).isEqualTo(2);
  }

  @Test
  void stateWithoutItsLogIsNotTrusted() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    disks.get("beta").sum = 900;

    group.restart("beta", SnapshotStore::delete);

    assertThat(sumOn("beta")).isEqualTo(1);
  }

  /** Adds 1, begins a snapshot, adds another 20, and only then lets the snapshot's task run. */
  private void takeLateSnapshot(String member) {
    add(member);
    pausedSnapshots.add(member);
    CompletableFuture<Long> snapshot = group.node(member).snapshotAsync();
    group.await(() -> !pausedTasks.isEmpty());
    for (int i = 0; i < 20; i++) {
      add(member);
    }
    pausedSnapshots.clear();
    pausedTasks.forEach(Runnable::run);
    group.result(snapshot);
  }

  /** A restored member once silently counted 18,079 instead of 18,000. */
  @Test
  void commandsThatARestoredSnapshotContainsAreSkipped() {
    takeLateSnapshot("beta");

    group.restart("beta", directory -> disks.get("beta").clear());
    add("alpha");

    assertThat(sumOn("beta")).isEqualTo(22);
  }

  /** Leaves a follower with a restored state that is ahead of its log. */
  private String stopWithStateAheadOfTheLog(long millisAfterRestore) {
    String leader = group.leader();
    String follower = group.followers().get(0);
    takeLateSnapshot(leader);
    group.run(1_000);
    disks.remove(follower);
    group.restart(follower, SnapshotStore::delete);
    group.await(() -> disks.get(follower).sum == 21);
    cut = group.simulation.network().partition(List.of(follower), List.of(leader));
    group.run(millisAfterRestore);
    assertThat(group.node(follower).status().lastIndex()).isLessThan(disks.get(follower).index);
    return follower;
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 500})
  void memberSurvivesAPowerLossWhileItsStateIsAheadOfItsLog(long millisAfterRestore) {
    String follower = stopWithStateAheadOfTheLog(millisAfterRestore);

    group.simulation.node(follower).crash(CrashKind.POWER_LOSS);
    group.restart(follower);
    cut.end();
    add(group.leader());

    assertThat(sumOn(follower)).isEqualTo(22);
  }

  @Test
  void memberTakesNoSnapshotWhileItsStateIsAheadOfItsLog() {
    String follower = stopWithStateAheadOfTheLog(500);

    assertThatThrownBy(() -> group.result(group.node(follower).snapshotAsync()))
        .hasRootCauseMessage(
            "the member has not caught up with its state yet: its log is empty, or behind its state machine");

    cut.end();
    assertThat(sumOn(follower)).isEqualTo(21);
    assertThat(group.result(group.node(follower).snapshotAsync())).isPositive();
  }

  @Test
  void recoveryAcceptsAStateThatIsAheadOfItsLog() throws IOException {
    String survivor = stopWithStateAheadOfTheLog(500);
    Path copy =
        ((CrashFileSystem) group.directory(survivor).getFileSystem())
            .crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1))
            .getPath("/");
    Sum state = new Sum();

    RaftRecovery.recover(
        Cluster.of(survivor, survivor + "=localhost:7100").withDirectory(copy), state);

    assertThat(state.sum).isEqualTo(21);
  }
}
