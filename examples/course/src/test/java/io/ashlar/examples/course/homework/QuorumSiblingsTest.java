package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.settings;
import static io.ashlar.examples.course.homework.quorum.Settings.Conflicts.LAST_WRITE_WINS;
import static io.ashlar.examples.course.homework.quorum.Settings.Conflicts.SIBLINGS;

import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import io.ashlar.examples.course.homework.quorum.Settings;
import io.ashlar.examples.course.homework.quorum.Settings.Conflicts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 3 of the quorum lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 3 (vector clocks)")
class QuorumSiblingsTest {
  private static final Settings USUAL = settings(3, 2, 2, SIBLINGS);

  // The rules judge every stored version and every result, so these scenarios assert nothing.

  @Test
  @Order(1)
  void writeReplacesWhatItsClientHasSeen() {
    check(
        USUAL,
        cluster -> {
          QuorumClient ann = cluster.client("ann");
          QuorumClient bob = cluster.client("bob");
          ann.put(cluster.hosts.get(0), "x", "first");
          ann.put(cluster.hosts.get(1), "x", "second");
          bob.get(cluster.hosts.get(2), "x");
          bob.put(cluster.hosts.get(3), "x", "third");
          ann.get(cluster.hosts.get(4), "x");
        });
  }

  @Test
  @Order(2)
  void concurrentWritesAreSiblingsUntilAWriteWithTheirContext() {
    for (int coordinators : List.of(3, 1)) {
      check(
          USUAL,
          cluster -> {
            QuorumClient ann = cluster.client("ann");
            ann.put(cluster.hosts.get(0), "x", "ann1");
            ann.put(cluster.hosts.get(0), "x", "ann2");
            cluster.client("bob").put(cluster.hosts.get(1 % coordinators), "x", "bob1");
            cluster.client("cem").put(cluster.hosts.get(2 % coordinators), "x", "cem1");
            ann.put(cluster.hosts.get(0), "x", "ann3");

            QuorumClient dan = cluster.client("dan");
            dan.get(cluster.hosts.get(3), "x");
            dan.put(cluster.hosts.get(4), "x", "merged");
            dan.get(cluster.hosts.get(5), "x");
          });
    }
  }

  @Test
  @Order(3)
  void getCombinesTheSiblingsOfDifferentReplicas() {
    check(
        settings(3, 3, 1, SIBLINGS),
        cluster -> {
          for (QuorumHost replica : cluster.replicas("x")) {
            cluster.takeDownOnly(
                cluster.hosts.stream().filter(host -> !host.equals(replica)).toList());
            cluster.client("client-" + replica).put(replica, "x", "on-" + replica);
            cluster.runFor(10);
          }
          cluster.takeDownOnly(List.of());

          QuorumClient ann = cluster.client("ann");
          ann.get(cluster.hosts.get(0), "x");
          ann.put(cluster.hosts.get(0), "x", "merged");
          ann.get(cluster.hosts.get(0), "x");
        });
  }

  @Test
  @Order(4)
  void noWriteIsLostOnABadNetworkWithWrongClocks() {
    for (Settings settings :
        List.of(USUAL, settings(3, 3, 1, SIBLINGS), settings(5, 2, 4, SIBLINGS))) {
      check(
          settings,
          cluster -> {
            cluster.hosts.get(0).clockSkewMillis = 5_000;
            cluster.hosts.get(3).clockSkewMillis = 700;
            QuorumTraffic.run(cluster);
          });
    }
  }

  @Test
  @Order(5)
  void lastWriteWinsLosesAWriteThatSiblingsKeep() {
    List<String> outcomes = new ArrayList<>();
    for (Conflicts conflicts : List.of(LAST_WRITE_WINS, SIBLINGS)) {
      QuorumCluster.run(
          Phase.VECTOR_CLOCKS,
          settings(3, 2, 2, conflicts),
          1,
          cluster -> outcomes.add(conflicts + " keeps " + cartAfterTwoAdditions(cluster)));
    }

    System.out.println("Ann adds milk to an empty cart, and Bob adds eggs. Both puts succeed.");
    outcomes.forEach(outcome -> System.out.println("  " + outcome));
  }

  private static List<String> cartAfterTwoAdditions(QuorumCluster cluster) {
    QuorumClient ann = cluster.client("ann");
    QuorumClient bob = cluster.client("bob");
    ann.get(cluster.hosts.get(0), "cart");
    bob.get(cluster.hosts.get(1), "cart");
    ann.put(cluster.hosts.get(0), "cart", "milk");
    bob.put(cluster.hosts.get(1), "cart", "eggs");
    return ann.get(cluster.hosts.get(0), "cart");
  }

  private static void check(Settings settings, Consumer<QuorumCluster> scenario) {
    QuorumCluster.check(Phase.VECTOR_CLOCKS, settings, scenario);
  }
}
