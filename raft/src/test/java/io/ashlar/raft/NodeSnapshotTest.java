package io.ashlar.raft;

import static io.ashlar.raft.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots and reads of a replicated state. */
class NodeSnapshotTest {
  private static final String[] NAMES = {"alpha", "beta", "gamma"};

  @TempDir Path directory;

  @Test
  @Tag("long")
  void aMemberThatWasAwayGetsTheSnapshotOfTheLeader() {
    try (TestCluster cluster = TestCluster.started(directory, NAMES)) {
      cluster.write("one");
      cluster.stop("gamma");
      String large = "x".repeat(3 << 20); // takes several pieces
      cluster.write(large);
      for (String name : List.of("alpha", "beta")) {
        await().until(() -> cluster.texts(name).size() == 2);
        result(cluster.node(name).snapshotAsync());
      }
      // After a restart they have only the entries after their snapshots.
      cluster.stop("alpha");
      cluster.stop("beta");
      cluster.start("alpha");
      cluster.start("beta");
      cluster.write("three");

      RaftNode gamma = cluster.start("gamma");

      await().until(() -> cluster.texts("gamma").equals(List.of("one", large, "three")));
      assertThat(gamma.runtime().commandsApplied()).isEqualTo(1);
      cluster.stop("gamma");
      cluster.start("gamma");
      await().until(() -> cluster.texts("gamma").equals(List.of("one", large, "three")));
    }
  }

  @Test
  void makesSnapshotsByItselfWhenTheLogHasGrown() {
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      cluster.start("alone", options -> options.maxLogBytes(10_000));
      File folder = directory.resolve("alone/raft/snapshots").toFile();
      AtomicInteger writes = new AtomicInteger();
      Set<String> snapshots = new HashSet<>();

      // A second snapshot begins only after the log names the first one.
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            cluster.write("x".repeat(1_000));
            writes.incrementAndGet();
            String[] complete = folder.list((parent, name) -> name.matches("\\d+"));
            snapshots.addAll(complete == null ? List.of() : List.of(complete));
            return snapshots.size() >= 2;
          });
      cluster.stop("alone");
      RaftNode restarted = cluster.start("alone");
      cluster.awaitLeader();

      assertThat(cluster.texts("alone")).hasSize(writes.get());
      assertThat(restarted.runtime().commandsApplied()).isLessThan(writes.get());
    }
  }

  @Test
  void everyMemberCanReadWhatWasCommittedBefore() {
    try (TestCluster cluster = TestCluster.started(directory, NAMES)) {
      cluster.write("text 0");
      for (String name : NAMES) {
        await().until(() -> cluster.texts(name).size() == 1);
      }
      for (int i = 2; i <= 50; i++) {
        cluster.write("text " + i);
        for (String name : NAMES) {
          List<String> texts = cluster.texts(name);
          RaftNode node = cluster.node(name);
          // snippet: read
          int size = node.read(() -> texts.size());
          // end
          assertThat(size).isEqualTo(i);
        }
      }
    }
  }

  @Test
  void aReadWithoutALeaderFails() {
    try (TestCluster cluster = new TestCluster(directory, NAMES)) {
      RaftNode node = cluster.start("alpha", options -> options.timeout(Duration.ofMillis(300)));

      assertThatThrownBy(() -> result(node.readAsync(() -> 1)))
          .hasCauseInstanceOf(NoLeaderException.class);
    }
  }

  @Test
  void aSnapshotThatFailsIsAbandonedAndTheMemberContinues() {
    AtomicBoolean isFull = new AtomicBoolean(true);
    StateMachine state =
        new StateMachine() {
          @Override
          public byte[] apply(long index, byte[] command) {
            return command;
          }

          @Override
          public SnapshotTask snapshot(Path folder) {
            return () -> {
              if (isFull.get()) {
                throw new IOException("no space left");
              }
            };
          }

          @Override
          public void restore(Path folder) throws IOException {
            throw new IOException("cannot restore the snapshot");
          }
        };
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node = cluster.start("alone", options -> options.stateMachine(state));
      cluster.write("one");
      assertThatThrownBy(() -> result(node.snapshotAsync())).hasRootCauseMessage("no space left");
      isFull.set(false);

      CompletableFuture<Long> first = node.snapshotAsync();
      CompletableFuture<Long> second = node.snapshotAsync();

      assertThat(result(first)).isPositive();
      assertThat(result(second)).isEqualTo(result(first));
      cluster.write("two");
      cluster.stop("alone");

      // Its state cannot be restored, so the member must not take part.
      RaftNode restarted = cluster.start("alone", options -> options.stateMachine(state));
      await().until(() -> restarted.failure().isPresent());
      assertThat(restarted.describe()).contains("cannot restore the snapshot");
    }
  }

  @Test
  void aQueryThatFailsHarmsOnlyItsCaller() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftNode node = cluster.awaitLeader();

      assertThatThrownBy(() ->
              result(
                  node.readAsync(() -> {
                    throw new IllegalStateException("a bug");
                  })))
          .hasRootCauseMessage("a bug");

      assertThat(result(node.readAsync(() -> 1))).isEqualTo(1);
    }
  }

  @Test
  void snapshotThatFailsWithAnErrorDoesNotPreventTheNextOne() {
    AtomicInteger snapshots = new AtomicInteger();
    StateMachine state =
        machine(folder -> {
          if (snapshots.incrementAndGet() == 1) {
            throw new StackOverflowError("a deep state");
          }
        });
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node = cluster.start("alone", options -> options.stateMachine(state));
      cluster.write("one");

      assertThatThrownBy(() -> result(node.snapshotAsync())).hasRootCauseMessage("a deep state");

      assertThat(result(node.snapshotAsync())).isPositive();
    }
  }

  private interface Saving {
    void save(Path folder) throws IOException;
  }

  private static StateMachine machine(Saving saving) {
    return new StatelessMachine() {
      @Override
      public byte[] apply(long index, byte[] command) {
        return command;
      }

      @Override
      public SnapshotTask snapshot(Path folder) {
        return () -> saving.save(folder);
      }
    };
  }

  /** Reading a large snapshot takes long, and meanwhile the leader sends a newer one. */
  @Test
  @Tag("long")
  void snapshotIsNotDeletedWhileTheStateMachineReadsIt() throws Exception {
    Map<String, ExecutorService> threads = new TreeMap<>();
    try (TestCluster cluster = TestCluster.started(directory, NAMES)) {
      cluster.write("one");
      await().until(() -> cluster.texts("gamma").size() == 1);
      long own = result(cluster.node("gamma").snapshotAsync());
      cluster.stop("gamma");
      cluster.write("two");
      for (String name : List.of("alpha", "beta")) {
        await().until(() -> cluster.texts(name).size() == 2);
        result(cluster.node(name).snapshotAsync());
      }
      // Neither stops earlier, because the other one may not know yet that "two" is committed.
      cluster.stop("alpha");
      cluster.stop("beta");
      cluster.start("alpha");
      cluster.start("beta");
      cluster.write("three");

      TestCluster.Texts texts = new TestCluster.Texts();
      CompletableFuture<Boolean> newer = new CompletableFuture<>();
      StateMachine slow =
          new StateMachine() {
            @Override
            public byte[] apply(long index, byte[] command) {
              return texts.apply(index, command);
            }

            @Override
            public SnapshotTask snapshot(Path folder) {
              return texts.snapshot(folder);
            }

            @Override
            public void restore(Path folder) throws IOException {
              newer.join();
              texts.restore(folder);
            }
          };
      RaftNode gamma =
          cluster.start(
              "gamma",
              options ->
                  options
                      .stateMachine(slow)
                      .executors(purpose ->
                          threads.computeIfAbsent(
                              purpose, name -> Executors.newSingleThreadExecutor())));
      await().until(() -> gamma.status().commitIndex() > own);
      // The log names the newer snapshot by now. Whatever follows from that happens first.
      for (String purpose : List.of("disk", "snapshots")) {
        threads.get(purpose).submit(() -> {}).get();
        assertThat(gamma.describe()).startsWith("gamma follows");
      }
      newer.complete(true);

      await().until(() -> texts.texts.equals(List.of("one", "two", "three")));
      assertThat(gamma.failure()).isEmpty();
    } finally {
      threads.values().forEach(ExecutorService::shutdown);
    }
  }
}
