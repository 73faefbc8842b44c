package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ClusterStatus.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
  private static final Node ADA =
      new Node("ada", "a:1", NodeState.SERVING, false, true, true, 8, 0, 0, 2_000);
  private static final Node BOB =
      new Node("bob", "b:1", NodeState.CATCHING_UP, true, false, false, 0, 3, 0, 0);

  private static ClusterStatus status(boolean isMoving, Node... nodes) {
    return new ClusterStatus(7, 1, isMoving, List.of(nodes), List.of("carts"));
  }

  @Test
  void isHealthyOnlyIfAllNodesServeAndNothingMoves() {
    assertThat(status(false, ADA).isHealthy()).isTrue();
    assertThat(List.of(status(true, ADA), status(false, ADA, BOB), status(false)))
        .noneMatch(ClusterStatus::isHealthy);
  }

  @Test
  void toStringDescribesEachNode() {
    assertThat(status(true, ADA, BOB))
        .hasToString(
            """
            2 nodes, buckets [carts], partitions are moving
              ada (a:1) SERVING, 8 partitions, 2,000 bytes, leaving, leads the metadata group
              bob (b:1) CATCHING_UP, 0 partitions, 0 bytes, 3 shards to copy, joining\
            """);
  }

  @Test
  void divergedReplicaMakesTheClusterUnhealthy() {
    ClusterStatus status =
        status(false, new Node("ada", "a:1", NodeState.SERVING, false, false, true, 8, 0, 2, 0));

    assertThat(status.isHealthy()).isFalse();
    assertThat(status.toString()).contains("2 shards have DIVERGED");
  }
}
