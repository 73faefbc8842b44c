package io.ashlar.examples.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.NodeState;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers in processes of their own. */
class KvProcessesTest {
  private static final int ROUNDS = Integer.getInteger("ashlar.kv.rounds", 30);

  @Test
  void demoLosesNothing() throws IOException {
    StringWriter out = new StringWriter();

    boolean isIntact;
    try (KvCluster processes = new KvCluster(3)) {
      isIntact = new KvDemo(processes, new PrintWriter(out)).run();
    }

    System.out.println(out);
    assertThat(isIntact).as(out.toString()).isTrue();
    assertThat(out.toString()).containsPattern("n1 leaves .* 0 +0\\R").contains("3 nodes");
  }

  /**
   * In each round one node joins, one is killed during that move, one leaves, and one returns
   * empty.
   */
  @Seeds(1)
  @Tag("soak")
  void fiveProcessesLoseAndReviveNothingInThirtyRounds(SeededRandom random) throws IOException {
    try (KvCluster processes = new KvCluster(5)) {
      processes.await(ClusterStatus::isHealthy);
      try (KvLoad load = new KvLoad(processes.client)) {
        int interruptedMoves = 0;
        for (int round = 1; round <= ROUNDS; round++) {
          interruptedMoves += joinAndKill(processes, random) ? 1 : 0;
          String leaver = any(processes, random);
          processes.client.leave(leaver);
          processes.retire(leaver);
          String emptied = any(processes, random);
          processes.kill(emptied);
          processes.wipe(emptied);
          processes.start(emptied);
          processes.await(ClusterStatus::isHealthy);

          KvLoad.Counts counts = load.verify();
          System.out.println(
              "round "
                  + round
                  + ": "
                  + counts
                  + ", longest call "
                  + load.takeLongestCall().toMillis()
                  + " ms");
          assertThat(counts.lost()).isZero();
          assertThat(counts.revived()).isZero();
        }
        System.out.println(interruptedMoves + " of " + ROUNDS + " kills were during a move");
        assertThat(interruptedMoves).as("kills during a move").isGreaterThan(ROUNDS / 2);
      }
    }
  }

  /** Returns whether the move was still in progress at the kill. */
  private static boolean joinAndKill(KvCluster processes, SeededRandom random) throws IOException {
    String victim = any(processes, random);
    String joiner = processes.startNew();
    CompletableFuture<Void> join =
        CompletableFuture.runAsync(() -> processes.client.join(processes.member(joiner)));
    processes.await(status ->
        join.isDone()
            || status.nodes().stream()
                .anyMatch(node -> node.isJoining() && node.state() != NodeState.UNREACHABLE));
    boolean isMoving = processes.client.status().isMoving();
    processes.kill(victim);
    processes.start(victim);
    join.join();
    processes.await(ClusterStatus::isHealthy);
    return isMoving;
  }

  private static String any(KvCluster processes, SeededRandom random) {
    return processes.names().get(random.nextInt(processes.names().size()));
  }
}
