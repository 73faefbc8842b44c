package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine that writes its own snapshot files while commands continue. */
class SnapshotExampleTest {
  private static final CommandTypes<String, Integer> TYPES =
      CommandTypes.of(String.class, Integer.class);

  /** A list to which each command appends one line of text. */
  static final class Journal extends TypedStateMachine<String, Integer> {
    final List<String> texts = new ArrayList<>();
    int commandsExecuted;

    Journal() {
      super(TYPES);
    }

    @Override
    protected Integer execute(long index, String text) {
      commandsExecuted++;
      texts.add(text);
      return texts.size();
    }

    // snippet: snapshots
    @Override
    protected Snapshotter snapshotter() {
      return new Snapshotter() {
        @Override
        public SnapshotTask snapshot(Path folder) {
          List<String> copy = List.copyOf(texts);
          return () -> Files.write(folder.resolve("texts"), copy);
        }

        @Override
        public void restore(Path folder) throws IOException {
          texts.clear();
          texts.addAll(Files.readAllLines(folder.resolve("texts")));
        }
      };
    }
    // end
  }

  @Test
  void restartRestoresTheSnapshotAndReplaysOnlyLaterCommands(@TempDir Path directory) {
    Cluster cluster =
        Cluster.of("alpha", "alpha=localhost:" + FreePorts.next()).withDirectory(directory);
    try (RaftNode node = start(cluster.withBootstrap(), new Journal())) {
      node.client().call(TYPES, "one");
      node.client().call(TYPES, "two");
      long lastIncludedIndex = node.snapshotAsync().join();
      assertThat(lastIncludedIndex).isPositive();
      node.client().call(TYPES, "three");
    }

    Journal journal = new Journal();
    try (RaftNode node = start(cluster, journal)) {
      assertThat(node.read(() -> List.copyOf(journal.texts)))
          .containsExactly("one", "two", "three");
      assertThat(node.read(() -> journal.commandsExecuted)).isOne();
    }
  }

  private static RaftNode start(Cluster cluster, Journal journal) {
    RaftNode node =
        RaftNode.builder(cluster).stateMachine(journal).timeout(Duration.ofMinutes(1)).build();
    node.awaitLeader();
    return node;
  }
}
