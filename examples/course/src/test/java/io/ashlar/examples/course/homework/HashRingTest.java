package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.simulators.balancing.KeyDistribution;
import io.ashlar.examples.simulators.balancing.KeyMovement;
import io.ashlar.examples.simulators.balancing.RingAnalyzer;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Placement;
import io.ashlar.loadbalancer.hash.RingSvg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The checker shows only the first failures, so the tests that name a mistake run first. */
@TestMethodOrder(OrderAnnotation.class)
class HashRingTest {
  private static final List<String> NODES =
      IntStream.range(0, 100).mapToObj(node -> "node-" + node).toList();

  private static Placement<String> yours(List<String> nodes) {
    return new SimpleRing(nodes, 150);
  }

  @Test
  void distributesKeysEvenly() throws IOException {
    Placement<String> ring = yours(NODES);
    KeyDistribution balance = RingAnalyzer.balance(ring);

    System.out.printf(
        Locale.ROOT,
        "standard deviation %.1f %%, largest share %.2f of the mean%n",
        100 * balance.deviation(),
        balance.peak());
    Files.writeString(Path.of("target", "ring.svg"), RingSvg.render("Your ring", ring));
    System.out.println("picture: examples/course/target/ring.svg");
    assertThat(balance.deviation())
        .withFailMessage(
            "The shares of the nodes deviate by %.1f %%; the limit is 10 %%.",
            100 * balance.deviation())
        .isLessThan(0.1);
  }

  @Test
  void movesOnlyTheKeysOfANodeThatLeaves() {
    KeyMovement migration =
        RingAnalyzer.migration(yours(NODES), yours(NODES.subList(0, NODES.size() - 1)));

    System.out.printf(Locale.ROOT, "%.2f %% of the keys move%n", 100 * migration.moved());
    assertThat(migration.movedNeedlessly())
        .withFailMessage("Keys move between nodes that stay; only those of the leaving node may.")
        .isZero();
    assertThat(migration.moved())
        .withFailMessage(
            "%.2f %% of the keys move when one of 100 nodes leaves; expected about 1 %%.",
            100 * migration.moved())
        .isBetween(0.005, 0.015);
  }

  @Test
  @Order(1)
  void wrapsAroundAfterTheLastPoint() {
    assertThat(yours(NODES).ownerIndex(Long.MAX_VALUE))
        .withFailMessage("A hash beyond the last point belongs to the first point of the ring.")
        .isBetween(0, 99);
  }

  @Test
  void replacesANodeThatIsDown() {
    Placement<String> ring = yours(NODES);
    int owner = ring.ownerIndex(42);

    assertThat(ring.ownerIndex(42, node -> node != owner))
        .withFailMessage("A key whose owner is down must go to another node.")
        .isBetween(0, 99)
        .isNotEqualTo(owner);
    assertThat(ring.ownerIndex(42, node -> false))
        .withFailMessage("ownerIndex must return -1 if all nodes are down.")
        .isEqualTo(-1);
  }

  @Test
  @Order(2)
  void keyGoesToTheNextAvailableNodeOnTheRing() {
    Placement<String> ring = new SimpleRing(NODES.subList(0, 8), 1);
    List<Integer> byPosition =
        IntStream.range(0, 8).boxed().sorted(Comparator.comparing(HashRingTest::pointOf)).toList();

    for (int i = 0; i < 8; i++) {
      int node = byPosition.get(i);
      int next = byPosition.get((i + 1) % 8);
      assertThat(ring.ownerIndex(pointOf(node)))
          .as("A hash that equals the point of '%s#0' belongs to that node", NODES.get(node))
          .isEqualTo(node);
      assertThat(ring.ownerIndex(pointOf(node) + 1))
          .as("A hash just beyond a point belongs to the next point on the ring")
          .isEqualTo(next);
      assertThat(ring.ownerIndex(pointOf(node), index -> index != node))
          .as("A key whose owner is down goes to the next node on the ring")
          .isEqualTo(next);
      assertThat(ring.ownerIndex(pointOf(next), index -> index == node))
          .as("The search goes around the whole ring")
          .isEqualTo(node);
    }
  }

  private static long pointOf(int node) {
    return Murmur3.hash64(NODES.get(node) + "#0");
  }
}
