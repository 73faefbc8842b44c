package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.engine.NoState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Slow disks, hanging callbacks and other releases. */
@Tag("ci")
class EverydayTroubleTest {
  @TempDir Path directory;

  @SuppressWarnings("unchecked")
  private static <X extends Exception> byte[] throwUndeclared(Exception e) throws X {
    throw (X) e;
  }

  @Test
  void electionSucceedsOnSlowDisks() {
    AtomicLong delay = new AtomicLong();
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options
                .electionTimeout(Duration.ofMillis(150))
                .executors(purpose ->
                    task ->
                        node.executor(purpose)
                            .schedule(
                                task,
                                purpose.equals("disk") ? delay.get() : 0,
                                TimeUnit.MILLISECONDS)));
    String first = group.leader();
    delay.set(400);

    group.kill(first);

    assertThat(group.leader()).isNotEqualTo(first);
  }

  @Test
  void defaultTimeoutOutlastsAPauseOfTheLeader() {
    VirtualGroup group = new VirtualGroup();
    String leader = group.leader();
    long term = group.node(leader).status().term();

    group.simulation.node(leader).pause();
    group.run(800);
    group.simulation.node(leader).resume();
    group.run(3_000);

    assertThat(group.node(leader).status().term()).isEqualTo(term);
  }

  @Test
  void leaderWithAHangingStateMachineIsReplaced() {
    Set<String> hanging = new HashSet<>();
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.executors(purpose ->
                task -> {
                  if (!purpose.equals("state") || !hanging.contains(node.name())) {
                    node.executor(purpose).execute(task);
                  }
                }));
    String leader = group.leader();
    String follower = group.followers().get(0);
    hanging.add(leader);

    group.put(follower, "key", "value");

    assertThat(group.describe(leader)).contains("follows", "makes no progress");
  }

  @Test
  void forwardedCommandEndsWhenAnotherLeaderIsElected() {
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.stateMachine(new TestCluster.Texts()).electionTimeout(Duration.ofMillis(150)));
    RaftNode follower = group.node(group.followers().get(0));
    group.simulation.node(group.leader()).pause();

    CompletableFuture<ProposalResult> forwarded = follower.propose(new byte[1]);
    group.run(1_200);

    assertThat(forwarded.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
  }

  @Test
  void proposalsAndReadsWaitForALeader() {
    VirtualGroup group =
        new VirtualGroup((node, options) -> options.stateMachine(new TestCluster.Texts()));
    List.of("beta", "gamma").forEach(group::kill);
    group.await(() -> group.node("alpha").status().leader().isEmpty());
    CompletableFuture<ProposalResult> proposal = group.node("alpha").propose(new byte[1]);
    CompletableFuture<Integer> read = group.node("alpha").read(() -> 1);
    group.run(1_000);

    group.restart("beta");

    assertThat(group.result(proposal)).isInstanceOf(ProposalResult.Committed.class);
    assertThat(group.result(read)).isEqualTo(1);
  }

  @Test
  void leaderRejectsMalformedCommands() {
    VirtualGroup group = new VirtualGroup();
    RaftNode follower = group.node(group.followers().get(0));

    assertThat(group.result(follower.propose(new byte[256])))
        .isInstanceOf(ProposalResult.Rejected.class);
    assertThatThrownBy(() -> group.result(follower.client().callAsync(new byte[] {99})))
        .hasMessageContaining("rejects the command");
    assertThatThrownBy(() -> group.result(follower.client().queryAsync(new byte[] {99})))
        .hasMessageContaining("the query has failed");
    group.put(follower.name(), "the session", "continues");
  }

  @Test
  void outOfMemoryOnTheLeaderIsNotReportedAsAMalformedCommand() {
    StateMachine exhausted =
        new StateMachine() {
          @Override
          public int versionOf(byte[] command) {
            throw new OutOfMemoryError("Java heap space");
          }

          @Override
          public byte[] apply(long index, byte[] command) {
            return command;
          }
        };
    VirtualGroup group = new VirtualGroup((node, options) -> options.stateMachine(exhausted));

    assertThatThrownBy(() -> group.result(group.node("alpha").client().callAsync(new byte[1])))
        .hasMessageContaining("the leader is out of memory");
  }

  @Test
  void clientErrorNamesTheMissingServeClientsOption() {
    try (TestCluster cluster = TestCluster.started(directory, "alone");
        RaftClient client = RaftClient.connect(Cluster.ofClient(cluster.members()))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(client.describe()).contains("serveClients()"));
    }
  }

  @Test
  void checkedExceptionFailsAQueryAndStopsAMemberThatApplies() {
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node =
          cluster.start(
              "alone",
              options ->
                  options.stateMachine(
                      (index, command) -> throwUndeclared(new IOException("full"))));
      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      node.onFailure(
              cause -> {
                throw new IllegalStateException("harms no other listener");
              })
          .onFailure(failure::complete);

      assertThatThrownBy(
              () -> TestCluster.result(node.read(() -> throwUndeclared(new IOException("bad")))))
          .hasRootCauseMessage("bad");
      assertThatThrownBy(() -> node.client().query(new byte[1]))
          .hasMessageContaining("has no queries");
      assertThatThrownBy(() -> node.client().backup(directory.resolve("backup")))
          .hasMessageContaining("has no snapshots");
      assertThatThrownBy(() -> node.client().call(new byte[1]))
          .isInstanceOf(UnknownOutcomeException.class);

      assertThat(TestCluster.result(failure)).hasMessage("full");
    }
  }

  @Test
  void blockedListenerDoesNotKeepAFormerLeaderWorking() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta")) {
      RaftNode leader = cluster.awaitLeader();
      CompletableFuture<Boolean> begun = new CompletableFuture<>();
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      leader
          .leadership()
          .onGained(token -> released.join())
          .lead(token -> {
            try {
              begun.complete(true);
              new CountDownLatch(1).await();
            } finally {
              ended.complete(true);
            }
          });
      TestCluster.result(begun);

      cluster.stop(leader.name().equals("alpha") ? "beta" : "alpha");

      assertThat(TestCluster.result(ended)).isTrue();
      released.complete(true);
    }
  }

  @Test
  void interruptedTaskRestartsWhileItsMemberLeads() throws InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      CountDownLatch runs = new CountDownLatch(2);

      cluster
          .node("alone")
          .leadership()
          .lead(token -> {
            runs.countDown();
            Thread.currentThread().interrupt();
            new CountDownLatch(1).await();
          });

      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void callbackMayWaitForAnotherCommand() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftClient client = cluster.node("alone").client();

      CompletableFuture<byte[]> second =
          client.callAsync(new byte[1]).thenApply(first -> client.callAsync(new byte[1]).join());

      assertThat(TestCluster.result(second)).asString(UTF_8).isEqualTo("2 texts");
    }
  }

  @Test
  void metersOfTwoGroupsAreKeptApart() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (TestCluster orders = new TestCluster(directory.resolve("orders"), "a");
        TestCluster jobs = new TestCluster(directory.resolve("jobs"), "a")) {
      new RaftMetrics(orders.startIn("a", own -> own.withName("orders"))).bindTo(registry);
      new RaftMetrics(jobs.startIn("a", own -> own.withName("jobs"))).bindTo(registry);

      assertThat(registry.get("ashlar.raft.leader.known").gauges()).hasSize(2);
    }
  }

  @Test
  void soleMemberRejectsItsCorruptDirectory() throws IOException {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("100");
      long index = TestCluster.result(cluster.node("alone").snapshot());
      cluster.stop("alone");
      Files.writeString(
          directory.resolve("alone/raft/snapshots/" + index + "/state/texts"), "900\n");

      assertThatThrownBy(() -> cluster.start("alone"))
          .hasStackTraceContaining("is missing or corrupt")
          .hasMessageContaining("restore a backup");
    }
  }

  @Test
  void lagOfAFollowerAppearsInTheDescriptionAndTheMeters() {
    VirtualGroup group = new VirtualGroup();
    String leader = group.leader();
    String away = group.followers().get(0);
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    group
        .simulation
        .node(leader)
        .executor()
        .execute(() -> new RaftMetrics(group.node(leader)).bindTo(registry));
    group.kill(away);
    group.put(leader, "key", "value");
    group.run(1_000);

    assertThat(group.describe(leader)).containsPattern(away + " .*, lag [1-9]");
    assertThat(registry.get("ashlar.raft.follower.lag").tag("member", away).gauge().value())
        .isPositive();
    group.result(group.node(leader).client().changeAsync(MembershipChange.remove(away)));
    assertThat(registry.get("ashlar.raft.follower.lag").gauges()).hasSize(2);
  }

  @Test
  void memberWithoutAStateMachineNeitherAcceptsCallsNorDropsAState() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("100");
      TestCluster.result(cluster.node("alone").snapshot());
    }
    Cluster alone = Cluster.of("alone", LocalMembers.members("alone"));
    try (RaftNode node =
        RaftNode.builder(alone.withBootstrap().withDirectory(directory.resolve("alone"))).build()) {
      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      node.onFailure(failure::complete);
      assertThat(TestCluster.result(failure)).hasMessageContaining("no state machine");
    }
    try (RaftNode node = RaftNode.builder(alone).inMemory().build()) {
      assertThatThrownBy(() -> new KeyValueStore.Client(node.client()).put("key", "value"))
          .hasMessageContaining("no state machine");
    }
  }

  @Test
  void groupThatOnlyElectsCommitsProposalsWithoutEffect() {
    VirtualGroup group = new VirtualGroup((node, options) -> options.stateMachine(new NoState()));

    assertThat(group.result(group.node("beta").propose(new byte[1])))
        .isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void groupInWhichOneMemberLacksItsStateMachineRejectsCommandsUnderEveryLeader() {
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.stateMachine(
                node.name().equals("gamma") ? new NoState() : new TestCluster.Texts()));

    for (String leader : List.of("gamma", "alpha")) {
      group.result(
          group.node("beta").client().changeAsync(MembershipChange.transferLeadership(leader)));

      assertThat(group.result(group.node(leader).propose(new byte[1])))
          .isInstanceOf(ProposalResult.Rejected.class)
          .asString()
          .contains("has no state machine");
    }
  }

  @Test
  void errorIdentifiesAFileThatIsNotABackup() throws IOException {
    Path file = Files.writeString(directory.resolve("notes"), "not a backup");
    Cluster alone =
        Cluster.of("alone", "alone=localhost:1").withBootstrap().withDirectory(directory);

    assertThatThrownBy(() -> RaftRecovery.restore(file, alone))
        .hasMessageContaining(file + " is no intact backup");
  }

  @Test
  void buildersRejectIncompatibleOptions() {
    Cluster member = Cluster.of("a", LocalMembers.members("a"));

    assertThatThrownBy(() -> RaftClient.connect(member))
        .hasMessageContaining("must describe a client");
    assertThatThrownBy(() -> RaftNode.builder(member).founders("x"))
        .hasMessageContaining("must be among [a]");
    try (Peers peers = Peers.builder(member).build()) {
      assertThatThrownBy(() -> RaftNode.builder(peers).administrators("ops"))
          .hasMessageContaining("have their administrators already");
    }
  }

  @Test
  void groupThatOnlyElectsRestartsFromItsSnapshot() {
    Cluster alone =
        Cluster.of("a", LocalMembers.members("a")).withBootstrap().withDirectory(directory);
    for (int start = 0; start < 2; start++) {
      try (RaftNode node = RaftNode.builder(alone).administrators("ops").build()) {
        assertThat(node.awaitLeader()).isEqualTo("a");
        assertThat(TestCluster.result(node.snapshot())).isPositive();
      }
    }
  }
}
