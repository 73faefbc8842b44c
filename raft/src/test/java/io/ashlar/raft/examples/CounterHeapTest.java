package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.LocalMembers;
import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The counter of the README must not fill the heap of its members. */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class CounterHeapTest {
  private static final String[] NAMES = {"alpha", "beta", "gamma"};
  private static final int BATCH = 500;
  private static final int COMMANDS = Tier.select(500_000, 500_000, 5_000_000);
  private static final int HEAP_MEGABYTES = Tier.select(48, 48, 128);

  private final String members = String.join(",", LocalMembers.members(NAMES));

  @TempDir Path directory;

  @Test
  void membersApplyMoreCommandsThanFitTheirHeapAndRestart() {
    addAndKill(COMMANDS);

    assertThat(addAndKill(0)).containsOnly(Integer.toString(COMMANDS));
  }

  /** Starts all members, lets one of them count, and returns the sum that each has seen. */
  private List<String> addAndKill(int commands) {
    try (ChildJvm alpha = start("alpha", commands);
        ChildJvm beta = start("beta", 0);
        ChildJvm gamma = start("gamma", 0)) {
      List<ChildJvm> all = List.of(alpha, beta, gamma);
      List<String> sums = all.stream().map(member -> member.awaitAcknowledged(1).get(0)).toList();
      all.forEach(ChildJvm::requireAlive);
      all.forEach(ChildJvm::kill);
      return sums;
    }
  }

  private ChildJvm start(String name, int commands) {
    return ChildJvm.builder(Member.class)
        .jvmArguments("-Xmx" + HEAP_MEGABYTES + "m", "-XX:+ExitOnOutOfMemoryError")
        .arguments(name, members, directory.resolve(name).toString(), Integer.toString(commands))
        .timeLimit(Duration.ofMinutes(15))
        .start();
  }

  static final class Member {
    public static void main(String[] arguments) throws InterruptedException {
      PrintStream console = System.out;
      System.setOut(System.err); // Log lines are not acknowledgements.
      Cluster cluster = Cluster.of(arguments[0], arguments[1]).withDirectory(Path.of(arguments[2]));
      RaftNode node =
          RaftNode.builder(cluster)
              .stateMachine(new Counter())
              .timeout(Duration.ofMinutes(1))
              .build();
      node.onFailure(cause -> Runtime.getRuntime().halt(1));
      for (int left = Integer.parseInt(arguments[3]); left > 0; left -= BATCH) {
        Stream.generate(() -> node.client().callAsync(Counter.TYPES, 1L))
            .limit(BATCH)
            .toList()
            .forEach(CompletableFuture::join);
      }
      node.read(() -> "this member has caught up");
      console.println(node.client().call(Counter.TYPES, 0L));
      Thread.currentThread().join();
    }
  }
}
