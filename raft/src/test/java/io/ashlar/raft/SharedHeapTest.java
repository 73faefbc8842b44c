package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.testkit.process.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Fails if each group sizes its log as if it had the heap to itself, because 24 counters would then
 * exhaust 128 MB.
 */
@Tag("long")
class SharedHeapTest {
  private static final int GROUPS = 24;
  private static final int COMMAND_BYTES = 1_000;

  /** Each group gets a log of 3 MB, and all of them together more than the heap. */
  private static final int ROUNDS = 30;

  private static final int COMMANDS_PER_ROUND = 100;

  enum Log {
    ON_DISK,
    IN_MEMORY
  }

  @ParameterizedTest
  @EnumSource
  void groupsWriteAndReplayLogsThatExceedTheHeapTogether(Log log, @TempDir Path directory) {
    try (ChildJvm process =
        ChildJvm.builder(Groups.class)
            .jvmArguments("-Xmx64m", "-XX:+ExitOnOutOfMemoryError")
            .arguments(LocalMembers.members("alone")[0], directory.toString(), log.name())
            .timeLimit(Duration.ofMinutes(5))
            .start()) {
      process.awaitSuccess();
    }
  }

  static final class Groups {
    public static void main(String[] arguments) {
      Cluster cluster =
          Cluster.of("alone", arguments[0]).withDirectory(Path.of(arguments[1])).withBootstrap();
      Log log = Log.valueOf(arguments[2]);
      run(cluster, log, ROUNDS);
      run(cluster, log, 1);
    }

    private static void run(Cluster cluster, Log log, int rounds) {
      try (Peers peers = Peers.open(cluster)) {
        List<RaftNode> nodes =
            IntStream.range(0, GROUPS).mapToObj(group -> start(peers, group, log)).toList();
        for (int round = 0; round < rounds; round++) {
          for (RaftNode node : nodes) {
            Stream.generate(() -> node.client().callAsync(new byte[COMMAND_BYTES]))
                .limit(COMMANDS_PER_ROUND)
                .toList()
                .forEach(CompletableFuture::join);
          }
          System.out.println("round " + round); // The test waits as long as there is progress.
        }
        nodes.forEach(RaftNode::close);
      }
    }

    private static RaftNode start(Peers peers, int group, Log log) {
      RaftNodeBuilder builder =
          RaftNode.builder(peers)
              .group("shard" + group)
              .timeout(Duration.ofMinutes(1))
              .stateMachine(
                  new StatelessMachine() {
                    @Override
                    public byte[] apply(long index, byte[] command) {
                      return null;
                    }
                  });
      return (log == Log.IN_MEMORY ? builder.inMemory() : builder).build();
    }
  }
}
