package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.CallAbandonedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications close nodes from any thread, and in the wrong order. */
class ClosingTest {
  @TempDir Path directory;

  private static Bucket<String, String> capitals(KvStore store) {
    return store.bucket("capitals", String.class, String.class);
  }

  @Test
  void callsFailWhenTheSharedPeersAreClosedFirst() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob")) {
      Peers peers = Peers.open(cluster.cluster("ada"));
      KvNode ada = cluster.add(KvNode.builder(peers).startupWait(Duration.ofHours(1)).build());
      Bucket<String, String> capitals = capitals(ada);
      CompletableFuture<?> waiting = capitals.putAsync("France", "Paris");

      peers.close();

      assertThat(waiting)
          .failsWithin(LocalCluster.PATIENCE)
          .withThrowableThat()
          .withMessageContaining("closed");
      assertThatIllegalStateException().isThrownBy(() -> capitals.get("France"));
      assertThat(ada.state()).isEqualTo(NodeState.CLOSED);
      assertThat(ada.describe()).isEqualTo("ada is closed");
    }
  }

  @Test
  @Tag("long")
  void blockingCallEndsAlthoughTheEventLoopHangs() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada");
        Peers peers = Peers.open(cluster.cluster("ada"));
        KvNode ada = LocalCluster.awaitServing(KvNode.builder(peers).build())) {
      CompletableFuture<Void> loopMayRun = new CompletableFuture<>();
      peers.executor().execute(loopMayRun::join);

      Throwable failure = catchThrowable(() -> ada.plan(ClusterChange.leave("ada")));
      loopMayRun.complete(null);

      assertThat(failure)
          .isInstanceOf(OverloadedException.class)
          .hasMessageContaining("the event loop of ada is blocked");
    }
  }

  @Test
  void eventLoopMustNotBlockButMayCloseItsNode() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada");
        Peers peers = Peers.open(cluster.cluster("ada"))) {
      KvNode ada =
          LocalCluster.awaitServing(KvNode.builder(peers).timeout(LocalCluster.PATIENCE).build());
      Bucket<String, String> capitals = capitals(ada);

      assertThat(
              CompletableFuture.runAsync(() -> capitals.put("France", "Paris"), peers.executor()))
          .failsWithin(LocalCluster.PATIENCE)
          .withThrowableThat()
          .withMessageContaining("use the asynchronous method");
      assertThat(CompletableFuture.supplyAsync(ada::describe, peers.executor()).join())
          .contains("ada is serving");
      CompletableFuture.runAsync(ada::close, peers.executor()).join();

      KvNode again =
          await()
              .atMost(LocalCluster.PATIENCE)
              .ignoreExceptions()
              .until(
                  () -> KvNode.builder(peers).timeout(LocalCluster.PATIENCE).build(), node -> true);
      assertThat(capitals(LocalCluster.awaitServing(again)).size()).isZero();
      again.close();
    }
  }

  @Test
  void interruptedThreadGivesUpItsCallAndStillClosesItsNode() {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada", "bob")) {
      KvNode ada = cluster.start("ada");
      Bucket<String, String> capitals = capitals(ada);

      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> capitals.get("France")).isInstanceOf(CallAbandonedException.class);
      assertThatThrownBy(ada::status).isInstanceOf(CallAbandonedException.class);
      ada.close();

      assertThat(Thread.interrupted()).isTrue();
      cluster.start("ada");
    }
  }
}
