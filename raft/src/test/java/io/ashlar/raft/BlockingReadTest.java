package io.ashlar.raft;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** {@code read} follows the conventions of {@code call}. */
class BlockingReadTest {
  private static RaftNodeBuilder alphaOf(String... names) {
    return RaftNode.builder(Cluster.of("alpha", LocalMembers.members(names)))
        .inMemory()
        .stateMachine(StatelessMachine.of((index, command) -> command))
        .timeout(Duration.ofMinutes(1));
  }

  @Test
  void oneCatchServesReadsAndWrites() {
    try (RaftNode node = alphaOf("alpha", "absent").timeout(Duration.ofMillis(50)).build()) {
      assertThatThrownBy(() -> node.client().call(new byte[1]))
          .isInstanceOf(NoLeaderException.class);
      assertThatThrownBy(() -> node.read(() -> 1)).isInstanceOf(NoLeaderException.class);
    }
  }

  @Test
  void readOnTheStateMachineThreadIsRejected() {
    try (RaftNode node = alphaOf("alpha").build()) {
      assertThatThrownBy(() -> node.read(() -> node.read(() -> 1)))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("use the asynchronous method");
      assertThat(node.read(() -> 1)).isOne();
    }
  }

  @Test
  void callbackOfAnAsynchronousReadMayBlock() {
    try (RaftNode node = alphaOf("alpha").build()) {
      CompletableFuture<Integer> first = new CompletableFuture<>();
      CompletableFuture<Integer> second =
          node.readAsync(first::join).thenApply(value -> node.read(() -> value + 1));

      first.complete(1);

      assertThat(TestCluster.result(second)).isEqualTo(2);
    }
  }

  @Test
  void blockingCallsWaitWhereAsynchronousOnesWouldExceedTheClientsLimit() throws Exception {
    byte[] command = new byte[7 << 20];
    CompletableFuture<Integer> recovered = new CompletableFuture<>();
    try (RaftNode node = alphaOf("alpha").timeout(Duration.ofMinutes(5)).build()) {
      node.client().call(new byte[1]);
      var _ = node.readAsync(recovered::join);
      List<FutureTask<byte[]>> calls = new ArrayList<>();
      for (int i = 0; i < 11; i++) {
        calls.add(new FutureTask<>(() -> node.client().call(command)));
        Thread caller = Thread.startVirtualThread(calls.getLast());
        eventually(() ->
            assertThat(caller.getState()).isIn(Thread.State.WAITING, Thread.State.TERMINATED));
      }

      recovered.complete(1);

      assertThat(calls).allSatisfy(FutureTask::get);
    }
  }
}
