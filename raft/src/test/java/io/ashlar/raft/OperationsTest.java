package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SnapshotPiece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/operations.md}. */
@Tag("long")
class OperationsTest {
  private static final String VALUE = "1";
  private static final String LARGE = "x".repeat(900_000);

  @TempDir Path directory;

  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftNode> nodes = new TreeMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  private String member(String name) {
    return addresses.computeIfAbsent(name, key -> LocalMembers.members(name)[0]);
  }

  private String[] members(String names) {
    return Stream.of(names.split(" ")).map(this::member).toArray(String[]::new);
  }

  private Cluster cluster(String name, String names) {
    return Cluster.of(name, members(names)).withBootstrap().withDirectory(directory.resolve(name));
  }

  private RaftNode start(String name, String names) {
    nodes.put(
        name,
        RaftNode.builder(cluster(name, names))
            .stateMachine(new KeyValueStore())
            .serveClients()
            .build());
    return nodes.get(name);
  }

  private void startAll() {
    Stream.of("a", "b", "c").forEach(name -> start(name, "a b c"));
  }

  private void stop(String name) {
    nodes.remove(name).close();
  }

  private RaftClient connect(String names) {
    return RaftClient.builder(Cluster.ofClient(members(names)).withFollowReplacement())
        .timeout(Duration.ofMinutes(1))
        .build();
  }

  private void awaitReady(String name) {
    await().atMost(Duration.ofMinutes(1)).until(nodes.get(name)::isReady);
  }

  /** Each caller sends its next command when it gets a result, so the session's window is full. */
  @Test
  void clientWithAFullWindowOfQuickCommandsFailsNone() {
    startAll();
    nodes.keySet().forEach(this::awaitReady);
    try (RaftClient client = RaftClient.connect(Cluster.ofClient(members("a")))) {
      KeyValueStore.Client store = new KeyValueStore.Client(client);
      CompletableFuture<?>[] callers = new CompletableFuture<?>[1_024];
      Arrays.fill(callers, CompletableFuture.completedFuture(null));

      for (int round = 0; round < 20; round++) {
        Arrays.setAll(callers, i -> callers[i].thenCompose(done -> store.putAsync("k" + i, VALUE)));
      }

      assertThat(CompletableFuture.allOf(callers)).succeedsWithin(Duration.ofMinutes(2));
    }
  }

  @Test
  void oneMemberGrowsToThreeAndFive() {
    RaftNode first = start("a", "a");
    new KeyValueStore.Client(first.client()).put("key", VALUE);

    for (String name : List.of("b", "c", "d", "e")) {
      start(name, "a " + name);
      first.client().add(member(name));
    }
    stop("a");
    stop("b");

    assertThat(nodes.get("e").client().members()).hasSize(5).allMatch(GroupMember::isVoter);
    assertThat(new KeyValueStore.Client(nodes.get("e").client()).get("key")).isEqualTo(VALUE);
  }

  @Test
  void clientOutlivesTheReplacementOfAllMembers() {
    startAll();
    try (RaftClient client = connect("a")) {
      new KeyValueStore.Client(client).put("key", VALUE);
      for (String pair : List.of("a x", "b y", "c z")) {
        String[] names = pair.split(" ");
        start(names[1], String.join(" ", nodes.keySet()) + " " + names[1]);
        client.replace(names[0], member(names[1]));
        stop(names[0]);
      }
      client.transferLeadership("y");

      assertThat(new KeyValueStore.Client(client).get("key")).isEqualTo(VALUE);
      assertThat(client.members()).extracting(GroupMember::name).containsExactly("x", "y", "z");
      assertThat(client.describe()).contains("is connected: y");
    }
  }

  @Test
  void memberMovesToAnotherAddress() {
    start("a", "a").awaitLeader();
    stop("a");
    addresses.clear();

    RaftNode moved = start("a", "a");

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(moved.members())
                .extracting(member -> member.name() + "=" + member.address())
                .containsExactly(member("a")));
  }

  @Test
  void impossibleChangesAreRejected() {
    startAll();
    RaftClient client = nodes.get("a").client();
    awaitReady("c");
    stop("c");
    await().atMost(Duration.ofMinutes(1)).until(() -> !client.members().get(2).isConnected());

    assertThatThrownBy(() -> client.remove("b")).hasMessageContaining("no live majority");
    assertThatThrownBy(() -> client.remove("typo"))
        .hasMessageContaining("is not among the members [a, b, c]");
    assertThatThrownBy(() -> client.replace("typo", member("d")))
        .hasMessageContaining("is not among");
    assertThatThrownBy(() -> client.replace("a", member("b")))
        .hasMessageContaining("remove a instead");
    assertThatThrownBy(() -> client.replace("c", member("c")))
        .hasMessageContaining("heals by itself");
    assertThatThrownBy(() -> client.add("b=elsewhere:1"))
        .hasMessageContaining("is a member already");
    assertThatThrownBy(() -> client.add("d" + member("b").substring(1)))
        .hasMessageContaining("another member has the address");
    assertThatThrownBy(() -> client.add("d=x:1,e=y:1")).hasMessageContaining("must be one member");
    assertThatThrownBy(() -> client.transferLeadership("c"))
        .hasMessageContaining("not a voter, or does not respond");
    assertThatThrownBy(client.changeAsync(MembershipChange.addLearner(member("b")))::join)
        .hasMessageContaining("is a voter already");
  }

  @Test
  void additionOfAMemberThatIsDownCanBeCancelledAndALearnerPromoted() {
    VirtualGroup group = new VirtualGroup();
    RaftClient client = group.node("beta").client();

    assertThatThrownBy(
            () -> group.result(client.changeAsync(MembershipChange.add("delta=delta:7100"))))
        .hasCauseInstanceOf(UnknownOutcomeException.class)
        .hasMessageContaining("remove it to cancel");
    group.result(client.changeAsync(MembershipChange.remove("delta")));
    group.result(client.changeAsync(MembershipChange.remove("gamma")));
    group.run(3_000);
    assertThat(group.describe("gamma")).contains("it was removed");
    group.result(client.changeAsync(MembershipChange.addLearner("gamma=gamma:7100")));
    group.run(3_000);
    assertThat(group.describe("gamma")).contains("without a vote");
    assertThat(group.node("gamma").members())
        .last()
        .extracting(GroupMember::role)
        .isEqualTo(GroupMember.Role.LEARNER);
    group.result(client.changeAsync(MembershipChange.add("gamma=gamma:7100")));

    group.awaitVoters();
  }

  /** A release whose commands are their versions. */
  private record Release(int version) implements StatelessMachine {
    @Override
    public int versionOf(byte[] command) {
      return command[0];
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }
  }

  @Test
  void newCommandsWaitUntilAllMembersAreUpgraded() {
    Map<String, Integer> releases = new HashMap<>();
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.stateMachine(new Release(releases.getOrDefault(node.name(), 1))));

    for (String name : VirtualNodes.NAMES) {
      assertThatThrownBy(() -> group.result(group.node("beta").client().callAsync(new byte[] {2})))
          .hasMessageContaining("needs version 2");
      releases.put(name, 2);
      group.restart(name);
      group.run(4_000);
    }
    assertThat(group.result(group.node("beta").client().callAsync(new byte[] {2})))
        .containsExactly(2);

    releases.put("gamma", 1);
    group.restart("gamma");
    group.await(() -> group.node("gamma").failure().isPresent());
    assertThat(group.describe("gamma")).contains("supports only 1: upgrade it");
  }

  /** Pods keep their names. One is recreated with its volume, and one without. */
  @Test
  void statefulSetRollsWithoutAFailedCommand() throws IOException {
    startAll();
    try (RaftClient client = connect("a b c")) {
      KeyValueStore.Client map = new KeyValueStore.Client(client);
      List<CompletableFuture<String>> writes = new ArrayList<>();
      for (String name : List.of("c", "b", "a")) {
        List.of("a", "b", "c").forEach(this::awaitReady);
        for (int i = 0; i < 200; i++) {
          writes.add(map.appendAsync("log", VALUE));
        }
        stop(name);
        SnapshotStore.delete(name.equals("b") ? directory.resolve(name) : null);
        start(name, "a b c");
      }

      writes.forEach(CompletableFuture::join);
      assertThat(map.get("log")).hasSize(600);
    }
  }

  @Test
  void closeHandsOverAndFinishesOpenProposals() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      cluster.write("first");
      RaftNode leader = cluster.awaitLeader();
      List<CompletableFuture<ProposalResult>> open =
          Stream.generate(() -> leader.proposeAsync(new byte[] {1})).limit(500).toList();

      cluster.stop(leader.name());

      assertThat(open).allMatch(CompletableFuture::isDone);
      long committed =
          open.stream().filter(result -> result.join() instanceof ProposalResult.Committed).count();
      assertThat(cluster.texts(cluster.awaitLeader().name()).size()).isGreaterThan((int) committed);
      assertThat(committed).isPositive();
    }
  }

  @Test
  void restoredGroupHasTheBackupAndANewEpoch() throws IOException {
    startAll();
    Path file = directory.resolve("backup");
    try (RaftClient client = connect("a b c")) {
      KeyValueStore.Client map = new KeyValueStore.Client(client);
      map.put("kept", LARGE);
      client.backup(file);
      map.put("lost", VALUE);
      long term = nodes.get("a").status().term();
      long clusterId = nodes.get("a").status().clusterId();
      stopAll();
      assertThatThrownBy(() -> RaftRecovery.restore(file, cluster("b", "a b c")))
          .hasMessageContaining("move this directory away");
      for (String name : List.of("a", "b", "c")) {
        SnapshotStore.delete(directory.resolve(name));
      }

      RaftRecovery.restore(file, cluster("b", "a b c"));
      startAll();

      assertThat(map.get("kept")).isEqualTo(LARGE);
      assertThat(map.get("lost")).isEmpty();
      nodes.get("c").awaitLeader();
      await().until(() -> nodes.get("c").status().term() > term);
      assertThat(nodes.get("c").status().clusterId()).isNotEqualTo(clusterId);
    }
  }

  @Test
  void survivorRecoversAGroupThatHasLostItsMajority() throws IOException {
    startAll();
    KeyValueStore.Client map = new KeyValueStore.Client(nodes.get("c").client());
    map.put("in the snapshot", VALUE);
    assertThat(map.get("in the snapshot")).isEqualTo(VALUE);
    nodes.get("c").snapshotAsync().join();
    map.put("in the log", VALUE);
    assertThat(map.get("in the log")).isEqualTo(VALUE);
    stopAll();
    SnapshotStore.delete(directory.resolve("a"));
    SnapshotStore.delete(directory.resolve("b"));
    assertThatThrownBy(() -> RaftRecovery.recover(cluster("a", "a b c"), new KeyValueStore()))
        .hasMessageContaining("has no log");

    RaftRecovery.recover(cluster("c", "a b c"), new KeyValueStore());
    startAll();

    assertThat(List.of("in the snapshot", "in the log"))
        .map(new KeyValueStore.Client(nodes.get("a").client())::get)
        .containsOnly(VALUE);
  }

  /** Otherwise the waiting call would add the member again, a moment after its removal. */
  @Test
  void removeCancelsAnAdditionThatStillWaits() {
    VirtualGroup group = new VirtualGroup();
    CompletableFuture<Void> addition =
        group.node("alpha").client().changeAsync(MembershipChange.add("delta=mistyped:7100"));
    group.await(() -> group.node("beta").members().size() == 4);

    group.result(group.node("beta").client().changeAsync(MembershipChange.remove("delta")));

    assertThatThrownBy(() -> group.result(addition)).hasMessageContaining("was cancelled");
    group.run(5_000);
    assertThat(group.node("beta").members()).hasSize(3);
  }

  /**
   * Such a member has no id yet, so a transfer would make the other voters pass the leadership
   * around for a minute.
   */
  @Test
  void transferToAMemberThatHasNeverConnectedIsRejected() {
    VirtualGroup group = new VirtualGroup();
    RaftClient client = group.node(group.leader()).client();
    client.changeAsync(MembershipChange.add("delta=mistyped:7100"));
    group.await(() -> group.node("beta").members().size() == 4);
    long term = group.node("beta").status().term();

    assertThatThrownBy(
            () -> group.result(client.changeAsync(MembershipChange.transferLeadership("delta"))))
        .hasMessageContaining("delta is not a voter");
    assertThat(group.node("beta").status().term()).isEqualTo(term);
  }

  @Test
  void backupKeepsItsSnapshotWhileAnotherBackupMakesANewOne() throws IOException {
    RaftClient client = start("a", "a").client();
    KeyValueStore.Client map = new KeyValueStore.Client(client);
    map.put("large", LARGE);
    SnapshotPiece first = fetch(client, 0, 0);

    map.put("later", VALUE);
    client.backup(directory.resolve("backup"));

    assertThat(fetch(client, first.id(), first.bytes().length).id()).isEqualTo(first.id());
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(directory.resolve("backup"))))
          .isEqualTo("rw-------");
    }
  }

  private static SnapshotPiece fetch(RaftClient client, long id, long offset) {
    Caller caller = Caller.of(client);
    byte[] request = ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(offset).array();
    return (SnapshotPiece)
        MessageFormat.decodeOther(
            ByteBuffer.wrap(caller.call(Request.Kind.BACKUP, request, caller.adminNanos()).join()));
  }

  @Test
  void memberThatListsOnlyItselfFoundsAGroupOnlyWhenToldTo() {
    Cluster alone = Cluster.of("a", member("a")).withDirectory(directory);

    assertThatIllegalStateException()
        .isThrownBy(RaftNode.builder(alone)::build)
        .withMessageContaining("withBootstrap");
    assertThat(directory).isEmptyDirectory();
    for (Cluster start : List.of(alone.withBootstrap(), alone)) {
      try (RaftNode node = RaftNode.builder(start).build()) {
        assertThat(node.awaitLeader()).isEqualTo("a");
      }
    }
  }

  @Test
  void clientDoesNotSwitchGroupsSilently() throws IOException {
    start("a", "a");
    try (RaftClient client =
        RaftClient.builder(Cluster.ofClient(member("a"))).timeout(Duration.ofMinutes(1)).build()) {
      KeyValueStore.Client map = new KeyValueStore.Client(client);
      map.put("owner", VALUE);

      stop("a");
      SnapshotStore.delete(directory.resolve("a"));
      start("a", "a");

      assertThatThrownBy(() -> map.get("owner"))
          .isInstanceOf(NoLeaderException.class)
          .hasMessageContaining("withFollowReplacement");
    }
  }

  @Test
  void soleMemberRejectsItsCorruptDirectory() throws IOException {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("100");
      long index = TestCluster.result(cluster.node("alone").snapshotAsync());
      cluster.stop("alone");
      Files.writeString(
          directory.resolve("alone/raft/snapshots/" + index + "/state/texts"), "900\n");

      assertThatThrownBy(() -> cluster.start("alone"))
          .hasStackTraceContaining("is missing or corrupt")
          .hasMessageContaining("restore a backup");
    }
  }

  @Test
  void errorIdentifiesAFileThatIsNotABackup() throws IOException {
    Path file = Files.writeString(directory.resolve("notes"), "not a backup");
    Cluster alone =
        Cluster.of("alone", "alone=localhost:1").withBootstrap().withDirectory(directory);

    assertThatThrownBy(() -> RaftRecovery.restore(file, alone))
        .hasMessageContaining(file + " is not an intact backup");
  }
}
