package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.require;
import static io.ashlar.examples.course.homework.QuorumCluster.settings;
import static io.ashlar.examples.course.homework.quorum.Settings.Conflicts.LAST_WRITE_WINS;

import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 1 of the quorum lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 1 (replicas)")
class QuorumReplicasTest {
  private static final List<String> KEYS =
      IntStream.range(0, 30).mapToObj(number -> "key" + number).toList();

  @Test
  @Order(1)
  void replicasAreTheNextDifferentNodesOnTheRing() {
    check(cluster -> {
      for (String key : KEYS) {
        List<String> expected = cluster.replicas(key).stream().map(QuorumHost::name).toList();
        for (QuorumHost host : cluster.hosts) {
          List<String> found = host.node.replicasOf(key);
          require(
              expected.equals(found),
              "With N=%s, replicasOf(%s) returned %s instead of %s.\n"
                      .formatted(expected.size(), key, found, expected)
                  + "Continue along the ring from the key's hash, and skip the nodes that you"
                  + " already have. Neighbors in the list of names are not neighbors on the ring.");
        }
      }
    });
  }

  @Test
  @Order(2)
  void anyNodeCoordinatesAnyKey() {
    check(cluster -> {
      QuorumClient ann = cluster.client("ann");
      for (QuorumHost writer : cluster.hosts) {
        ann.get(writer, "absent");
        ann.put(writer, "x", "from-" + writer);
        cluster.hosts.forEach(reader -> ann.get(reader, "x"));
      }
    });
  }

  @Test
  @Order(3)
  void nodeCoordinatesManyCallsAtOnce() {
    check(cluster -> {
      QuorumHost node = cluster.hosts.get(0);
      KEYS.stream()
          .map(key -> cluster.client("writer-" + key).startPut(node, key, "value-" + key))
          .toList()
          .forEach(cluster::requireSuccess);
      KEYS.stream()
          .map(key -> cluster.client("reader-" + key).startGet(node, key))
          .toList()
          .forEach(cluster::requireSuccess);
    });
  }

  private static void check(Consumer<QuorumCluster> scenario) {
    for (int n : List.of(3, 1, 6)) {
      QuorumCluster.check(Phase.REPLICAS, settings(n, n, n, LAST_WRITE_WINS), scenario);
    }
  }
}
