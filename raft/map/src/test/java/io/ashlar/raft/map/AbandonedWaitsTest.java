package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.steady.SteadyState;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A wait that has timed out must not keep memory until a watched key changes. */
@Tag("long")
class AbandonedWaitsTest {
  @Test
  void quietWatchKeepsNothingOfCallersThatGaveUp() throws Exception {
    Cluster alone = Cluster.of("alone", "alone=localhost:" + FreePorts.next());
    try (RaftNode node =
            RaftNode.builder(alone).inMemory().stateMachine(new MapStateMachine()).build();
        ReplicatedMap map = ReplicatedMap.of(node.client());
        Watch watch = map.watch("config/", map.list("config/").revision())) {

      SteadyState.ofProcess(512 << 10)
          .verify(round -> {
            for (int i = 0; i < 100; i++) {
              watch.nextAsync().completeExceptionally(new TimeoutException());
              watch.nextAsync().cancel(false);
              Thread.currentThread().interrupt();
              assertThatThrownBy(() -> watch.next(Duration.ofDays(1)))
                  .isInstanceOf(CallAbandonedException.class);
              assertThat(Thread.interrupted()).isTrue();
            }
            map.getAsync("unwatched").join(); // Its callback follows those of the waits.
          });

      map.put("config/color", new byte[1]);
      assertThat(watch.nextAsync().join()).hasSize(1);
    }
  }

  @Test
  void interruptedRequestForALeaseLeavesNoneBehind() {
    Cluster alone = Cluster.of("alone", "alone=localhost:" + FreePorts.next());
    try (RaftNode node =
            RaftNode.builder(alone).inMemory().stateMachine(new MapStateMachine()).build();
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      for (int i = 0; i < 10; i++) {
        Thread.currentThread().interrupt();
        catchThrowable(() -> map.lease(Duration.ofDays(1)).close()); // A fast grant still returns.
        assertThat(Thread.interrupted()).isTrue();
      }
      map.put("after the grants", new byte[1]);

      await().atMost(Duration.ofSeconds(30)).until(() -> map.leases().isEmpty());
    }
  }
}
