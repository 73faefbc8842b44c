package io.ashlar.raft;

import static io.ashlar.raft.TestCluster.result;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applications close nodes at the most inconvenient moments, and from every thread. */
class ClosingTest {
  @TempDir Path directory;

  /** Returns a future that is completed when the task of the leader was interrupted. */
  private static CompletableFuture<String> taskOf(RaftNode node) {
    CompletableFuture<Long> begun = new CompletableFuture<>();
    CompletableFuture<String> end = new CompletableFuture<>();
    node.leadership()
        .lead(token -> {
          begun.complete(token);
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            end.complete("interrupted");
          }
        });
    result(begun);
    return end;
  }

  /** An application that shuts down interrupts its threads, and they close their nodes then. */
  @Test
  void interruptedThreadClosesANodeCleanly() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      CompletableFuture<String> task = taskOf(cluster.awaitLeader());

      Thread.currentThread().interrupt();
      cluster.node("alone").close();

      assertThat(Thread.interrupted()).isTrue();
      assertThat(result(task)).isEqualTo("interrupted");
    }
  }

  /** If a member kept accepting its own calls, the last ones would have an unknown outcome. */
  @ParameterizedTest
  @ValueSource(strings = {"leader", "follower", "client"})
  void closeFinishesSubmittedCommandsAndRejectsLaterOnes(String subject) {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      List<RaftNode> nodes =
          Stream.of("alpha", "beta", "gamma")
              .map(name -> cluster.start(name, RaftNodeBuilder::serveClients))
              .toList();
      RaftNode leader = cluster.awaitLeader();
      RaftNode follower = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
      RaftNode member = subject.equals("leader") ? leader : follower;
      RaftClient client =
          subject.equals("client")
              ? RaftClient.connect(Cluster.ofClient(cluster.members()))
              : member.client();
      client.call(new byte[] {1});
      AtomicInteger acknowledged = new AtomicInteger(1);
      List<CompletableFuture<Void>> callers =
          Stream.generate(() -> callUntilItFails(client, acknowledged)).limit(32).toList();
      eventually(() -> assertThat(acknowledged).hasValueGreaterThan(100));

      if (subject.equals("client")) {
        client.close();
      } else {
        cluster.stop(member.name());
      }

      assertThat(callers)
          .allSatisfy(caller ->
              assertThatThrownBy(caller::join)
                  .hasCauseExactlyInstanceOf(IllegalStateException.class));
      assertThat(cluster.texts(cluster.awaitLeader().name())).hasSize(acknowledged.get());
    }
  }

  private static CompletableFuture<Void> callUntilItFails(
      RaftClient client, AtomicInteger acknowledged) {
    return CompletableFuture.runAsync(
        () -> {
          while (true) {
            client.call(new byte[] {1});
            acknowledged.incrementAndGet();
          }
        },
        task -> new Thread(task).start());
  }

  @Test
  void taskOfALeaderCanCloseItsNode() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("kept");
      CompletableFuture<Boolean> closed = new CompletableFuture<>();
      RaftNode node = cluster.node("alone");
      node.leadership()
          .lead(token -> {
            node.close();
            closed.complete(true);
          });
      assertThat(result(closed)).isTrue();

      cluster.start("alone"); // so its directory is free

      await().until(() -> cluster.texts("alone").size() == 1);
    }
  }

  @Test
  void callbackThatClosesItsNodeIsNotInterrupted() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.awaitLeader();

      CompletableFuture<Boolean> interrupted =
          node.proposeAsync(new byte[] {1})
              .thenApply(result -> {
                node.close();
                return Thread.interrupted();
              });

      assertThat(result(interrupted)).isFalse();
    }
  }

  /** For example the thread of a server. Fails if the connections of the node stay open. */
  @Test
  void threadOfAnotherTransportCanCloseANode() {
    try (TcpTransport server = TcpTransport.ofDefaults();
        TcpTransport transport = TcpTransport.ofDefaults();
        TestCluster cluster = new TestCluster(directory, "alpha", "beta")) {
      RaftNode alpha = cluster.start("alpha", options -> options.transport(transport));
      RaftNode beta = cluster.start("beta");
      await().until(() -> beta.describe().contains("is connected"));

      result(CompletableFuture.runAsync(alpha::close, server.executor()));

      await().until(() -> !beta.describe().contains("is connected"));
    }
  }

  @Test
  void nodeWhoseThreadsWereEndedFirstInterruptsItsTask() {
    Map<String, ExecutorService> threads = new ConcurrentHashMap<>();
    Function<String, Executor> given =
        purpose -> threads.computeIfAbsent(purpose, name -> Executors.newSingleThreadExecutor());
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node = cluster.start("alone", options -> options.executors(given));
      CompletableFuture<String> task = taskOf(node);

      threads.values().forEach(ExecutorService::shutdown);
      node.close();

      assertThat(result(task)).isEqualTo("interrupted");
    }
  }

  @Test
  void nodeWhoseTransportWasClosedFirstRespondsToItsCallers() {
    TcpTransport transport = TcpTransport.ofDefaults();
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node = cluster.start("alone", options -> options.transport(transport));
      cluster.awaitLeader();
      CompletableFuture<String> task = taskOf(node);

      transport.close();

      assertThat(result(node.proposeAsync(new byte[] {1})))
          .isInstanceOf(ProposalResult.Dropped.class);
      assertThatThrownBy(() -> result(node.readAsync(() -> 1)))
          .hasCauseInstanceOf(NoLeaderException.class);
      assertThatThrownBy(() -> result(node.snapshotAsync()))
          .hasMessageContaining("alone has lost its transport");
      node.close();
      assertThat(result(task)).isEqualTo("interrupted");
    }
  }

  /**
   * Fails if the member still claims to lead, because its task would then run beside the next
   * leader's task.
   */
  @Test
  void leaderStepsDownWhenItsPeersAreClosedFirst() {
    Peers peers =
        Peers.open(
            Cluster.of("alone", LocalMembers.members("alone"))
                .withBootstrap()
                .withDirectory(directory));
    try (RaftNode node = RaftNode.builder(peers).build()) {
      CompletableFuture<String> task = taskOf(node);

      peers.close();

      assertThat(node.describe()).startsWith("alone has lost its transport");
      assertThat(node.status().isLeader()).isFalse();
      assertThat(node.leadership().token()).isEmpty();
      assertThat(node.failure()).containsInstanceOf(IllegalStateException.class);
      assertThat(result(task)).isEqualTo("interrupted");
    }
  }

  @Test
  void leaderStepsDownWhenItsTransportIsClosedFirst() {
    TcpTransport transport = TcpTransport.ofDefaults();
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node = cluster.start("alone", options -> options.transport(transport));
      CompletableFuture<String> task = taskOf(node);

      transport.close();

      assertThat(result(task)).isEqualTo("interrupted");
      assertThat(node.leadership().token()).isEmpty();
    }
  }

  @Test
  void snapshotInProgressFailsWhenTheNodeIsClosed() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      StateMachine slow =
          new StatelessMachine() {
            @Override
            public byte[] apply(long index, byte[] command) {
              return command;
            }

            @Override
            public SnapshotTask snapshot(Path folder) {
              return released::join;
            }
          };
      RaftNode node = cluster.start("alone", options -> options.stateMachine(slow));
      cluster.write("one");
      CompletableFuture<Long> snapshot = node.snapshotAsync();
      snapshot.whenComplete((index, failure) -> released.complete(true));

      node.close();

      assertThatThrownBy(() -> result(snapshot)).hasMessageContaining("alone is closed");
    }
  }

  @Test
  void closedNodeAcceptsNoListeners() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.node("alone");
      node.close();

      assertThatThrownBy(() -> node.leadership().onGained(token -> {}))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("alone is closed");
    }
  }

  /** Fails if the task still runs after close, because it would find its store closed. */
  @Test
  void closeWaitsForTheTaskOfTheLeader() throws InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.awaitLeader();
      CountDownLatch working = new CountDownLatch(1);
      AtomicBoolean finished = new AtomicBoolean();
      node.leadership()
          .lead(token -> {
            try {
              working.countDown();
              new CountDownLatch(1).await();
            } catch (InterruptedException stop) {
              new CountDownLatch(1).await(200, TimeUnit.MILLISECONDS); // finishes its batch
              finished.set(true);
            }
          });
      working.await();

      node.close();

      assertThat(finished).isTrue();
    }
  }

  /**
   * Fails if the state thread hands its task to the closed snapshot thread, and dies of the
   * rejection.
   */
  @Test
  void closingDuringASnapshotThrowsInNoThread(@TempDir Path home) throws Exception {
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    Map<String, ExecutorService> threads = new ConcurrentHashMap<>();
    List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    StateMachine slow =
        new StatelessMachine() {
          @Override
          public byte[] apply(long index, byte[] command) {
            return null;
          }

          @Override
          public SnapshotTask snapshot(Path folder) {
            began.countDown();
            await().until(() -> closed.getCount() == 0);
            return () -> {};
          }
        };
    Function<String, Executor> executors =
        purpose -> {
          ExecutorService thread =
              threads.computeIfAbsent(purpose, key -> Executors.newSingleThreadExecutor());
          return task -> thread.execute(() -> uncaught.add(catchThrowable(task::run)));
        };
    try (TestCluster cluster = new TestCluster(home, "alone")) {
      RaftNode node =
          cluster.start("alone", options -> options.stateMachine(slow).executors(executors));
      node.awaitLeader();
      CompletableFuture<Long> snapshot = node.snapshotAsync();
      began.await();

      node.close();
      threads.get("snapshots").shutdown();
      closed.countDown();

      threads.get("state").submit(() -> {}).get();
      assertThat(snapshot).isCompletedExceptionally();
      assertThat(uncaught).containsOnlyNulls();
    } finally {
      threads.values().forEach(ExecutorService::shutdown);
    }
  }
}
