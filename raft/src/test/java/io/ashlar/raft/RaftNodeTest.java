package io.ashlar.raft;

import static io.ashlar.raft.TestCluster.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftNodeTest {
  @TempDir Path directory;

  @Test
  void allMembersApplyWhatTheLeaderHasAccepted() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      ProposalResult.Committed first = cluster.write("one");
      ProposalResult.Committed second = cluster.write("two");

      assertThat(first.result()).asString(UTF_8).isEqualTo("1 texts");
      assertThat(second.index()).isGreaterThan(first.index());
      for (String name : List.of("alpha", "beta", "gamma")) {
        await().until(() -> cluster.texts(name).equals(List.of("one", "two")));
      }
    }
  }

  @Test
  void anotherMemberTakesOverWithEverythingThatWasCommitted() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      cluster.write("before");
      RaftNode first = cluster.awaitLeader();
      long token = first.leadership().token().orElseThrow();

      cluster.stop(first.name());
      RaftNode second = cluster.awaitLeader();

      assertThat(second.leadership().token().orElseThrow()).isGreaterThan(token);
      assertThat(cluster.texts(second.name())).containsExactly("before");
      cluster.write("after");
      cluster.start(first.name());
      await().until(() -> cluster.texts(first.name()).equals(List.of("before", "after")));
    }
  }

  @Test
  void everyMemberAcceptsCommandsAndPassesThemToTheLeader() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      cluster.awaitLeader();
      for (String name : List.of("alpha", "beta", "gamma")) {
        RaftNode node = cluster.node(name);
        await().until(() -> node.leadership().leader().isPresent());

        ProposalResult result = result(node.proposeAsync(name.getBytes(UTF_8)));

        assertThat(result).isInstanceOf(ProposalResult.Committed.class);
      }
      await().until(() -> cluster.texts("beta").equals(List.of("alpha", "beta", "gamma")));
    }
  }

  @Test
  void aCommandWithoutALeaderIsNotStored() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      RaftNode node = cluster.start("alpha", options -> options.timeout(Duration.ofMillis(300)));

      assertThat(result(node.proposeAsync(new byte[] {1})))
          .isEqualTo(new ProposalResult.NotLeader(Optional.empty()));
    }
  }

  @Test
  @Tag("long")
  void aCallerOfAFollowerLearnsThatItsLeaderIsLost() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      CountDownLatch closing = new CountDownLatch(1);
      AtomicReference<String> slow = new AtomicReference<>("");
      for (String name : List.of("alpha", "beta", "gamma")) {
        cluster.start(
            name,
            options ->
                options.stateMachine(
                    StatelessMachine.of((index, command) -> {
                      if (slow.get().equals(name)) {
                        awaitUninterruptibly(closing);
                      }
                      return command;
                    })));
      }
      RaftNode leader = cluster.awaitLeader();
      RaftNode follower = cluster.node(leader.name().equals("alpha") ? "beta" : "alpha");
      await().until(() -> follower.leadership().leader().isPresent());
      slow.set(leader.name());
      CompletableFuture<ProposalResult> result = follower.proposeAsync(new byte[] {1});
      await().until(() -> follower.status().commitIndex() >= 2);

      Thread close = new Thread(() -> cluster.stop(leader.name()));
      close.start();

      assertThat(result(result)).isInstanceOf(ProposalResult.Unknown.class);
      closing.countDown();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** An event loop that served them all before it did anything else would never elect a leader. */
  @Test
  void callersThatRetryWithoutBackoffDoNotPreventAnElection() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
      for (String name : List.of("alpha", "beta", "gamma")) {
        RaftNode node = cluster.start(name);
        for (int caller = 0; caller < 100; caller++) {
          results.add(proposeUntilCommitted(node));
        }
      }

      for (CompletableFuture<ProposalResult> result : results) {
        assertThat(result(result)).isInstanceOf(ProposalResult.Committed.class);
      }
    }
  }

  private static CompletableFuture<ProposalResult> proposeUntilCommitted(RaftNode node) {
    return node.proposeAsync(new byte[] {1})
        .thenCompose(result ->
            result instanceof ProposalResult.Committed
                ? CompletableFuture.completedFuture(result)
                : proposeUntilCommitted(node));
  }

  @Test
  void manyProposalsAtOnceKeepTheirOrder() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      RaftNode leader = cluster.awaitLeader();
      List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
      List<String> texts = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        texts.add("text " + i);
        results.add(leader.proposeAsync(texts.get(i).getBytes(UTF_8)));
      }

      assertThat(results)
          .allSatisfy(
              result -> assertThat(result(result)).isInstanceOf(ProposalResult.Committed.class));
      assertThat(cluster.texts(leader.name())).isEqualTo(texts);
    }
  }

  @Test
  void singleMemberElectsItselfAndPersistsItsCommands() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("kept");
      cluster.stop("alone");

      cluster.start("alone");

      await().until(() -> cluster.texts("alone").equals(List.of("kept")));
    }
  }

  @Test
  void onlyTheElectedMemberIsTheLeaderUntilItIsClosed() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      RaftNode leader = cluster.awaitLeader();
      String follower = leader.name().equals("alpha") ? "beta" : "alpha";

      assertThat(leader.isLeader()).isTrue();
      assertThat(cluster.node(follower).isLeader()).isFalse();

      cluster.stop(leader.name());

      assertThat(leader.isLeader()).isFalse();
    }
  }

  @Test
  void reportsGainingAndLosingLeadership() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.awaitLeader();
      long token = node.leadership().token().orElseThrow();
      List<String> events = Collections.synchronizedList(new ArrayList<>());
      node.leadership()
          .onLost(lost -> {
            throw new AssertionError("one listener cannot harm another");
          })
          .onGained(gained -> events.add("gained " + gained))
          .onLost(lost -> events.add("lost " + lost));
      await().until(() -> events.size() == 1);

      cluster.stop("alone");

      assertThat(events).containsExactly("gained " + token, "lost " + token);
    }
  }

  @Test
  void interruptsTheTaskOfALeaderThatStops() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      CompletableFuture<Long> begun = new CompletableFuture<>();
      CompletableFuture<String> ended = new CompletableFuture<>();
      cluster
          .node("alone")
          .leadership()
          .lead(token -> {
            begun.complete(token);
            try {
              new CompletableFuture<Void>().get();
            } catch (InterruptedException e) {
              ended.complete("interrupted");
              throw e;
            }
          });
      assertThat(result(begun)).isPositive();

      cluster.stop("alone");

      assertThat(result(ended)).isEqualTo("interrupted");
    }
  }

  @Test
  void aTaskThatFailsDoesNotHarmTheNextOne() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      CompletableFuture<Long> begun = new CompletableFuture<>();
      Leadership leadership = cluster.node("alone").leadership();
      leadership.lead(token -> {
        throw new IOException("the task has failed");
      });
      leadership.lead(begun::complete);

      assertThat(result(begun)).isPositive();
    }
  }

  @Test
  void rejectsCommandsWhileTheStateMachineIsTooFarBehind() {
    CountDownLatch slow = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node =
          cluster.start(
              "alone",
              options ->
                  options.stateMachine(
                      StatelessMachine.of((index, command) -> {
                        awaitUninterruptibly(slow);
                        return new byte[0];
                      })));
      cluster.awaitLeader();
      List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        results.add(node.proposeAsync(new byte[8 << 20])); // more than 64 MiB together
      }
      await().until(() -> node.status().lastIndex() >= 8);
      slow.countDown();

      assertThat(result(results.get(0))).isInstanceOf(ProposalResult.Committed.class);
      assertThat(result(results.get(8)))
          .isEqualTo(
              new ProposalResult.Dropped("too many commands are waiting for the state machine"));
    }
  }

  @Test
  void describesWhoLeads() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      RaftNode leader = cluster.awaitLeader();
      RaftNode follower = cluster.node(leader.name().equals("alpha") ? "beta" : "alpha");

      assertThat(leader.describe())
          .startsWith(leader.name() + " leads in term ")
          .contains(follower.name() + " (localhost:");
      await()
          .until(() ->
              follower
                  .describe()
                  .startsWith(follower.name() + " follows " + leader.name() + " in term "));
    }
  }

  @Test
  @Tag("long")
  void explainsWhyThereIsNoLeader() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      cluster.awaitLeader();
      cluster.stop("beta");
      cluster.stop("gamma");
      RaftNode alpha = cluster.node("alpha");
      await().until(() -> alpha.describe().contains("knows no leader"));

      // snippet: describe
      System.out.println(alpha.describe());
      // end

      assertThat(alpha.describe())
          .contains("it reaches 1 of 3 members including itself, and a leader needs 2")
          .containsPattern("beta \\(localhost:\\d+\\) (cannot be reached|has closed)");
      assertThat(alpha.status().leader()).isEmpty();
    }
  }

  @Test
  void aNewClusterWaitsForAllThreeMembersOnce() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      cluster.start("alpha");
      cluster.start("beta");
      await()
          .until(() ->
              cluster.node("alpha").describe().contains("beta (localhost")
                  && cluster.node("alpha").describe().contains("is connected"));
      assertThat(cluster.node("alpha").describe())
          .startsWith(
              "alpha is new and has not joined yet: all of [alpha, beta, gamma] must be connected");

      cluster.start("gamma");

      cluster.awaitLeader();
    }
  }

  @Test
  void rejectsMembersOfOtherClusters() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta")) {
      cluster.start("alpha");

      RaftNode outsider = cluster.startIn("beta", own -> own.withName("other"));

      await()
          .until(() ->
              outsider.describe().contains("beta belongs to the cluster other, alpha to default"));
    }
  }

  @Test
  void storedMembershipOverridesTheConfiguredOne() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("kept");
      cluster.stop("alone");

      cluster.startIn("alone", own -> own.withMembers(cluster.members()[0], "new=localhost:1"));

      cluster.awaitLeader(); // with two members it would need the other one
    }
  }

  @Test
  void rejectsTheDirectoryOfAnotherMember() {
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta")) {
      cluster.stop("alpha");

      assertThatThrownBy(
              () -> cluster.startIn("beta", own -> own.withDirectory(directory.resolve("alpha"))))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("belongs to the member alpha of the cluster default, not to beta");
    }
  }

  @Test
  void aLeaderWhoseDiskFailsStopsAndAnotherTakesOver() {
    CrashFileSystem disk = CrashFileSystem.create();
    try (TestCluster cluster = new TestCluster(disk.getPath("/"), "alpha", "beta", "gamma")) {
      cluster.start("alpha");
      cluster.start("beta");
      cluster.start("gamma");
      cluster.write("before");
      RaftNode first = cluster.awaitLeader();
      String its = "/" + first.name() + "/";
      disk.injectAt(
          1,
          FileFault.ioError(),
          operation -> operation.kind() == OperationKind.FORCE && operation.path().startsWith(its));

      // The others may have stored the command, so its fate is not known to this member.
      assertThat(result(first.proposeAsync("doubtful".getBytes(UTF_8))))
          .isInstanceOfAny(ProposalResult.Unknown.class, ProposalResult.Committed.class);

      await().until(() -> first.failure().isPresent());
      assertThat(first.describe()).startsWith(first.name() + " has failed: ");
      cluster.write("after");
      assertThat(cluster.texts(cluster.awaitLeader().name()))
          .startsWith("before")
          .endsWith("after");
    }
  }

  @Test
  void stopsWhenItsStateMachineFails() {
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node =
          cluster.start(
              "alone",
              options ->
                  options.stateMachine(
                      StatelessMachine.of((index, command) -> {
                        throw new IllegalStateException("a bug");
                      })));
      cluster.awaitLeader();

      ProposalResult result = result(node.proposeAsync(new byte[] {1}));

      assertThat(result).isInstanceOf(ProposalResult.Unknown.class);
      await().until(() -> node.failure().isPresent());
      assertThat(node.failure().orElseThrow()).hasMessage("a bug");
      assertThat(node.leadership().token()).isEmpty();
      assertThat(node.describe()).contains("has failed").contains("a bug");
      assertThat(result(node.proposeAsync(new byte[] {1})))
          .isInstanceOf(ProposalResult.Dropped.class);
    }
  }

  @Test
  void rejectsCommandsOfImpossibleSize() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.node("alone");

      assertThatThrownBy(node.proposeAsync(new byte[0])::join)
          .hasRootCauseMessage("a command has 0 bytes, must be from 1 to 8388608");
    }
  }

  @Test
  void closedNodeRejectsProposals() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.node("alone");
      node.close();
      node.close();

      assertThat(node.describe()).isEqualTo("alone is closed");
      assertThat(node.proposeAsync(new byte[] {1})).isCompletedExceptionally();
      assertThat(node.readAsync(() -> 1)).isCompletedExceptionally();
      assertThat(node.snapshotAsync()).isCompletedExceptionally();
    }
  }

  @Test
  void stateMachineMayReturnNull() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      for (String name : List.of("alpha", "beta", "gamma")) {
        cluster.start(
            name, options -> options.stateMachine(StatelessMachine.of((index, command) -> null)));
      }
      cluster.awaitLeader();
      for (String name : List.of("alpha", "beta", "gamma")) {
        RaftNode node = cluster.node(name);
        await().until(() -> node.leadership().leader().isPresent());

        assertThat(result(node.proposeAsync(new byte[] {1})))
            .isInstanceOfSatisfying(
                ProposalResult.Committed.class,
                committed -> assertThat(committed.result()).isEmpty());
      }
    }
  }

  /** Otherwise no member would do the work, although one leads. */
  @Test
  void failedTaskRestartsWhileItsMemberLeads() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      List<Long> runs = Collections.synchronizedList(new ArrayList<>());
      CompletableFuture<Long> second = new CompletableFuture<>();
      cluster
          .node("alone")
          .leadership()
          .lead(token -> {
            runs.add(token);
            if (runs.size() == 1) {
              throw new AssertionError("the first run fails");
            }
            second.complete(token);
          });

      assertThat(result(second)).isEqualTo(runs.get(0));
    }
  }
}
