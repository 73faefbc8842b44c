package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.simulation.Disturbance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Directories that are emptied, corrupted, exchanged and rolled back, in virtual time. */
@Tag("long")
class HealingTest {
  private final VirtualGroup group =
      new VirtualGroup((node, options) -> options.maxLogBytes(1 << 20));

  private void assertHeals(String name, VirtualGroup.FileChange damage) {
    int id = group.id(name);
    group.restart(name, damage);
    group.await(() -> group.node(name).status().isVoter() && group.id(name) != id);
    assertThat(group.get(name, "balance")).isEqualTo("100");
  }

  @Test
  void allMembersCanLoseTheirDisksOneAfterTheOther() {
    group.put("alpha", "balance", "100");

    VirtualNodes.NAMES.forEach(name -> assertHeals(name, SnapshotStore::delete));
  }

  /** The old incarnation has acknowledged a command that only the stopped leader has, too. */
  @Test
  void emptiedMemberDoesNotVoteUnderItsOldIncarnation() {
    String leader = group.leader();
    List<String> followers = group.followers();
    group.kill(followers.get(0));
    group.put(leader, "balance", "100");
    group.kill(leader);

    group.restart(followers.get(1), SnapshotStore::delete);
    group.restart(followers.get(0));
    group.run(20_000);

    assertThat(group.node(followers.get(0)).status().leader()).isEmpty();
    group.restart(leader);
    assertThat(group.get(followers.get(0), "balance")).isEqualTo("100");
  }

  @Test
  void corruptSnapshotIsNotRestored() {
    group.put("beta", "balance", "100");
    assertThat(group.get("beta", "balance")).isEqualTo("100");
    long index = group.result(group.node("beta").snapshotAsync());

    assertHeals(
        "beta", directory -> flipBit(directory.resolve("snapshots/" + index + "/state/values")));

    assertThat(group.directory("beta").resolveSibling("raft.corrupt")).isDirectory();
  }

  private static void flipBit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 5] ^= 8;
    Files.write(file, bytes);
  }

  @Test
  void partlyDeletedDirectoryHeals() {
    group.put("beta", "balance", "100");
    group.result(group.node("beta").snapshotAsync());

    assertHeals("beta", directory -> SnapshotStore.delete(directory.resolve("snapshots")));
    assertHeals("beta", directory -> Files.delete(directory.resolve("OLDEST")));
  }

  @Test
  void rolledBackDirectoryLosesNoCommittedCommand() throws IOException {
    String name = group.followers().get(0);
    VirtualGroup.FileChange backup = group.copyOf(name);
    group.put(name, "balance", "100");
    group.run(500);

    assertHeals(name, backup);
  }

  @Test
  void twoWipedMembersOfThreeDoNotBootstrapAndExplainWhy() {
    group.restart("alpha", SnapshotStore::delete);
    group.restart("beta", SnapshotStore::delete);
    group.run(20_000);

    for (String name : VirtualNodes.NAMES) {
      assertThat(group.node(name).status().leader()).isEmpty();
      assertThat(group.describe(name))
          .contains("The directories of [alpha, beta] are lost", "RaftRecovery");
    }
  }

  @Test
  void directoryOfAnEarlierGroupIsRejected() throws IOException {
    group.put("gamma", "balance", "900");
    VirtualGroup.FileChange earlier = group.copyOf("gamma");
    VirtualNodes.NAMES.forEach(group::kill);
    VirtualNodes.NAMES.forEach(name -> group.restart(name, SnapshotStore::delete));
    group.put("alpha", "balance", "100");

    group.restart("gamma", earlier);

    assertThatThrownBy(() -> group.get("gamma", "balance"))
        .hasCauseInstanceOf(NoLeaderException.class)
        .hasMessageContaining("another or an earlier group");
    assertThat(group.get("beta", "balance")).isEqualTo("100");
  }

  /** The leader hears only the twin, and the third member still hears the original. */
  @Test
  void duplicateProcessDoesNotEvictALiveMember() {
    String leader = group.leader();
    String name = group.followers().get(0);
    int id = group.id(name);
    group.simulation.network().partition(List.of(leader), List.of(name));
    group.simulation.addNode(
        "twin", node -> VirtualNodes.member(node, name).stateMachine(new KeyValueStore()).build());

    group.run(20_000);

    assertThat(group.describe(leader)).contains("but has lost its former directory");
    assertThat(group.node(leader).members()).hasSize(3).anyMatch(member -> member.id() == id);
  }

  @Test
  void corruptSnapshotOfTheLeaderDoesNotStrandAFollower() throws IOException {
    String leader = group.leader();
    String away = group.followers().get(0);
    group.kill(away);
    fill(leader, 60);
    long index = group.result(group.node(leader).snapshotAsync());
    flipBit(group.directory(leader).resolve("snapshots/" + index + "/state/values"));

    group.restart(away);

    group.await(() -> group.node(away).status().appliedIndex() > index);
  }

  private void fill(String member, int commands) {
    for (int i = 0; i < commands; i++) {
      group.put(member, "large", "x".repeat(100_000));
    }
  }

  @Test
  void followerThatCannotStoreSnapshotsDoesNotStopThoseOfTheLeader() throws IOException {
    String leader = group.leader();
    String away = group.followers().get(0);
    group.kill(away);
    fill(leader, 60);
    group.restart(away);
    ((CrashFileSystem) group.directory(away).getFileSystem())
        .inject(FileFault.noSpace(), operation -> operation.path().contains("unfinished"));
    group.run(5_000);
    long before = group.node(leader).status().lastIndex();

    fill(leader, 50);

    try (Stream<Path> snapshots = Files.list(group.directory(leader).resolve("snapshots"))) {
      assertThat(snapshots.map(path -> path.getFileName().toString()))
          .anyMatch(name -> name.matches("\\d+") && Long.parseLong(name) > before);
    }
  }

  @Test
  void groupInMemorySurvivesARollingRestart() {
    VirtualGroup memory = new VirtualGroup((node, options) -> options.inMemory());
    memory.put("alpha", "balance", "100");

    for (String name : VirtualNodes.NAMES) {
      memory.restart(name);
      memory.awaitVoters();
    }

    assertThat(memory.get("alpha", "balance")).isEqualTo("100");
    assertThat(memory.directory("alpha")).doesNotExist();
  }

  /**
   * The copy was added again under its old id. When a member returned that remembered more of that
   * id, both lost their votes at once, and the group lost its majority for good.
   */
  @Test
  void copyOfAForgottenMemberKeepsItsVoteWhenAnOutdatedPeerReturns() throws IOException {
    group.put("alpha", "balance", "100");
    VirtualGroup.FileChange oldCopy = group.copyOf("gamma");
    group.restart("gamma");
    group.run(5_000);
    VirtualGroup.FileChange outdated = group.copyOf("beta");
    RaftClient client = group.node("alpha").client();
    group.result(client.changeAsync(MembershipChange.remove("gamma")));
    group.kill("gamma");
    group.run(30_000);
    group.restart("gamma", oldCopy);
    group.result(client.changeAsync(MembershipChange.add("gamma=gamma:7100")));
    group.restart("beta");
    group.run(5_000);
    int id = group.id("gamma");

    assertHeals("beta", outdated);

    assertThat(group.id("gamma")).isEqualTo(id);
  }

  @Test
  void restartedMemberThatStaysConnectedIsAddedAgainUnderANewId() {
    String name = group.followers().get(0);
    RaftClient client = group.node(group.leader()).client();
    int removed = group.id(name);
    group.restart(name);
    group.awaitVoters();

    group.result(client.changeAsync(MembershipChange.remove(name)));
    group.result(client.changeAsync(MembershipChange.add(name + "=" + name + ":7100")));

    group.awaitVoters();
    assertThat(group.id(name)).isNotEqualTo(removed);
  }

  /**
   * The last entry of the leader's removal reaches only a learner, and one of four voters is down.
   * The other two are still in the joint membership, so they need the leader after its restart.
   */
  @Test
  void memberKeepsItsVoteUntilItsRemovalIsCommitted() {
    group.put("alpha", "balance", "100");
    String leader = group.leader();
    List<String> followers = group.followers();
    RaftClient client = group.node(leader).client();
    group.addProcess("voter");
    group.addProcess("learner");
    group.result(client.changeAsync(MembershipChange.add("voter=voter:7100")));
    group.result(client.changeAsync(MembershipChange.addLearner("learner=learner:7100")));
    group.kill(followers.get(0));

    client.changeAsync(MembershipChange.remove(leader));
    group.await(() -> group.node(leader).members().size() == 4);
    Disturbance partition =
        group
            .simulation
            .network()
            .partition(List.of(leader, "learner"), List.of(followers.get(1), "voter"));
    group.await(() -> group.node("learner").members().size() == 4);
    group.restart(leader);
    group.run(30_000);
    assertThat(group.node("voter").members()).hasSize(5);
    partition.end();

    assertThat(group.get("voter", "balance")).isEqualTo("100");
  }

  @Test
  void copyOfAnIncarnationThatWasReplacedGetsANewId() throws IOException {
    VirtualGroup members = new VirtualGroup();
    String name = members.followers().get(0);
    int retired = members.id(name);
    VirtualGroup.FileChange oldCopy = members.copyOf(name);
    members.restart(name, SnapshotStore::delete);
    members.run(5_000);

    members.restart(name, oldCopy);
    members.run(5_000);

    assertThat(members.node(name).status().isVoter()).isTrue();
    assertThat(members.id(name)).isNotEqualTo(retired);
  }
}
