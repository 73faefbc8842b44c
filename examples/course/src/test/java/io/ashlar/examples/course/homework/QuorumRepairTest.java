package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.require;
import static io.ashlar.examples.course.homework.QuorumCluster.settings;

import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import io.ashlar.examples.course.homework.quorum.Message;
import io.ashlar.examples.course.homework.quorum.Settings;
import io.ashlar.examples.course.homework.quorum.Settings.Conflicts;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 4 of the quorum lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 4 (read repair)")
class QuorumRepairTest {
  private static final int SLOW_MILLIS = 100;

  @Test
  @Order(1)
  void getRepairsAReplicaThatWasDown() {
    check(
        3,
        2,
        cluster -> {
          QuorumClient ann = cluster.client("ann");
          for (QuorumHost stale : cluster.replicas("x")) {
            putOnlyOn(cluster, ann, allBut(stale, cluster), "without-" + stale);
            requireAgreementAfterAGet(cluster, "x", "A replica without any version is stale too.");
          }
        });
  }

  @Test
  @Order(2)
  void replicaThatRepliesAfterTheQuorumIsRepaired() {
    check(
        2,
        2,
        cluster -> {
          QuorumHost stale = cluster.replicas("x").get(2);
          putOnlyOn(cluster, cluster.client("ann"), allBut(stale, cluster), "v1");
          cluster.delay(stale, cluster.outsiders("x").get(0), SLOW_MILLIS);
          requireAgreementAfterAGet(
              cluster, "x", "Keep the call until its timeout, and also repair after a late reply.");
        });
  }

  @Test
  @Order(3)
  void lateReplyWithANewVersionRepairsTheEarlierReplicas() {
    check(
        2,
        1,
        cluster -> {
          QuorumHost holder = cluster.replicas("x").get(2);
          putOnlyOn(cluster, cluster.client("ann"), List.of(holder), "v1");
          cluster.delay(holder, cluster.outsiders("x").get(0), SLOW_MILLIS);
          requireAgreementAfterAGet(
              cluster, "x", "A late reply can show that the replicas of the quorum are stale.");
        });
  }

  @Test
  @Order(4)
  void replicasWithDifferentWritesAllGetTheCurrentOnes() {
    check(
        3,
        1,
        cluster -> {
          for (QuorumHost replica : cluster.replicas("x")) {
            putOnlyOn(
                cluster, cluster.client("client-" + replica), List.of(replica), "on-" + replica);
          }
          requireAgreementAfterAGet(
              cluster, "x", "A replica is stale if it lacks any one of the current versions.");
        });
  }

  @Test
  @Order(5)
  void getRepairsTheReachableReplicasWhileAnotherOneIsDown() {
    check(
        2,
        1,
        cluster -> {
          List<QuorumHost> replicas = cluster.replicas("x");
          putOnlyOn(cluster, cluster.client("ann"), List.of(replicas.get(0)), "v1");
          cluster.takeDownOnly(List.of(replicas.get(2)));
          requireAgreementAfterAGet(cluster, "x", "Repair even if some replica never replies.");
        });
  }

  @Test
  @Order(6)
  void replicasAgreeAfterABadTime() {
    for (int quorum : List.of(2, 1)) {
      check(
          quorum,
          quorum,
          cluster -> {
            QuorumTraffic.run(cluster);
            for (String key : QuorumTraffic.KEYS) {
              requireAgreementAfterAGet(cluster, key, "Compare whole versions, not their number.");
            }
          });
    }
  }

  private static List<QuorumHost> allBut(QuorumHost excluded, QuorumCluster cluster) {
    return cluster.replicas("x").stream().filter(replica -> !replica.equals(excluded)).toList();
  }

  /** Writes the key x while its other replicas are down. */
  private static void putOnlyOn(
      QuorumCluster cluster, QuorumClient client, List<QuorumHost> replicas, String value) {
    cluster.takeDownOnly(
        cluster.replicas("x").stream().filter(replica -> !replicas.contains(replica)).toList());
    client.put(cluster.outsiders("x").get(0), "x", value);
    cluster.runFor(2 * Settings.TIMEOUT_MILLIS); // A coordinator may retry until its timeout.
    cluster.takeDownOnly(List.of());
  }

  /** One get must make the reachable replicas agree, and a second one must then write nothing. */
  private static void requireAgreementAfterAGet(QuorumCluster cluster, String key, String advice) {
    getAndSettle(cluster, key);
    require(
        cluster.replicas(key).stream()
                .filter(replica -> !replica.isDown)
                .map(replica -> replica.values(key))
                .distinct()
                .count()
            == 1,
        "After a get, the reachable replicas still disagree.\nSend all current versions to each"
            + " replica that lacks one. "
            + advice);

    long writes = cluster.countSent(Message.Write.class);
    getAndSettle(cluster, key);
    require(
        cluster.countSent(Message.Write.class) == writes,
        "A get sent a Write, although the replicas agreed.\nRepair only a replica that has replied"
            + " without a current version. The order of its versions does not matter.");
  }

  private static void getAndSettle(QuorumCluster cluster, String key) {
    cluster.client("reader").get(cluster.outsiders(key).get(0), key);
    cluster.runFor(2 * Settings.TIMEOUT_MILLIS);
  }

  /** Checks a scenario with three replicas, for both ways of resolving conflicts. */
  private static void check(int r, int w, Consumer<QuorumCluster> scenario) {
    for (Conflicts conflicts : Conflicts.values()) {
      QuorumCluster.check(Phase.READ_REPAIR, settings(3, r, w, conflicts), scenario);
    }
  }
}
