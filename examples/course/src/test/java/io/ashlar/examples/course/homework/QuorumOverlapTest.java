package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.require;
import static io.ashlar.examples.course.homework.QuorumCluster.settings;
import static io.ashlar.examples.course.homework.quorum.Settings.Conflicts.LAST_WRITE_WINS;

import io.ashlar.examples.course.homework.QuorumClient.Call;
import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import io.ashlar.examples.course.homework.quorum.Settings;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 2 of the quorum lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 2 (quorums)")
class QuorumOverlapTest {
  private static final Settings USUAL = settings(3, 2, 2, LAST_WRITE_WINS);

  /** In most of these, R and W differ from each other or from a majority. */
  private static final List<Settings> ALL =
      List.of(
          USUAL,
          settings(3, 1, 3, LAST_WRITE_WINS),
          settings(3, 3, 1, LAST_WRITE_WINS),
          settings(5, 2, 4, LAST_WRITE_WINS),
          settings(4, 3, 2, LAST_WRITE_WINS),
          settings(3, 1, 1, LAST_WRITE_WINS));

  @Test
  @Order(1)
  void callSucceedsExactlyIfItsQuorumIsReachable() {
    ALL.forEach(settings -> check(settings, QuorumOverlapTest::takeDownMoreAndMoreReplicas));
  }

  @Test
  @Order(2)
  void duplicatedReplyCountsOnce() {
    for (Settings settings : ALL) {
      check(
          settings,
          cluster -> {
            cluster.network(QuorumCluster.HEALTHY_NETWORK.withDuplication(1));
            takeDownMoreAndMoreReplicas(cluster);
          });
    }
  }

  private static void takeDownMoreAndMoreReplicas(QuorumCluster cluster) {
    List<QuorumHost> replicas = cluster.replicas("x");
    for (int down = 0; down < replicas.size(); down++) {
      cluster.takeDownOnly(replicas.subList(0, down));
      int reachable = replicas.size() - down;
      for (QuorumHost node : List.of(cluster.outsiders("x").get(0), replicas.get(down))) {
        QuorumClient ann = cluster.client("ann");
        Call put = ann.startPut(node, "x", "v" + down + node);
        requireOutcome(cluster, put, reachable, cluster.settings.w());
        requireOutcome(cluster, ann.startGet(node, "x"), reachable, cluster.settings.r());
      }
    }
  }

  private static void requireOutcome(QuorumCluster cluster, Call call, int reachable, int quorum) {
    if (reachable >= quorum) {
      cluster.requireSuccess(call);
    } else {
      require(
          !cluster.await(call),
          "%s succeeded with %s of the %s replicas that it needs.\n"
                  .formatted(call, reachable, quorum)
              + "Count each replica once, even if its reply arrives twice. A put waits for W of"
              + " them and a get for R, and the timeout must fail the call.");
    }
  }

  @Test
  @Order(3)
  void putReachesTheReplicasBeyondItsQuorum() {
    check(
        settings(3, 3, 1, LAST_WRITE_WINS),
        cluster -> {
          cluster.client("ann").put(cluster.replicas("x").get(0), "x", "v1");
          cluster.runFor(100);
          require(
              cluster.replicas("x").stream().noneMatch(replica -> replica.load("x").isEmpty()),
              "A replica never got the write.\nSend it to all N replicas, and only wait for W.");
        });
  }

  @Test
  @Order(4)
  void slowQuorumIsAwaitedUntilTheTimeout() {
    check(
        USUAL,
        cluster -> {
          cluster.network(QuorumCluster.withDelay(440, 460));
          QuorumClient ann = cluster.client("ann");
          ann.put(cluster.hosts.get(0), "x", "v1");
          ann.get(cluster.hosts.get(0), "x");
        });
  }

  @Test
  @Order(5)
  void getFindsTheWriteThatOneOfItsReplicasHasMissed() {
    check(
        USUAL,
        cluster -> {
          QuorumClient ann = cluster.client("ann");
          QuorumHost node = cluster.outsiders("x").get(0);
          List<QuorumHost> replicas = cluster.replicas("x");
          for (int round = 0; round < 12; round++) {
            cluster.takeDownOnly(List.of(replicas.get(round % 3)));
            ann.put(node, "x", "v" + round);
            cluster.runFor(10);
            cluster.takeDownOnly(List.of(replicas.get((round + 1) % 3)));
            ann.get(node, "x");
          }
        });
  }

  @Test
  @Order(6)
  void delayedWriteDoesNotReplaceANewerOne() {
    check(
        USUAL,
        cluster -> {
          List<QuorumHost> nodes = cluster.outsiders("x");
          cluster.delay(nodes.get(0), cluster.replicas("x").get(0), 100);
          cluster.client("ann").put(nodes.get(0), "x", "old");
          cluster.client("bob").put(nodes.get(1), "x", "new");
          cluster.runFor(200);
        });
  }

  @Test
  @Order(7)
  void replicasAgreeAboutWritesWithTheSameTimestamp() {
    check(
        USUAL,
        cluster -> {
          List<QuorumHost> nodes = cluster.outsiders("x");
          List<QuorumHost> replicas = cluster.replicas("x");
          cluster.delay(nodes.get(0), replicas.get(0), 100);
          cluster.delay(nodes.get(1), replicas.get(1), 100);
          List.of(
                  cluster.client("ann").startPut(nodes.get(0), "x", "from-ann"),
                  cluster.client("bob").startPut(nodes.get(1), "x", "from-bob"))
              .forEach(cluster::requireSuccess);
          cluster.runFor(200);
          require(
              replicas.get(0).values("x").equals(replicas.get(1).values("x")),
              "Two replicas got the same writes in different orders, and now disagree.\nBreak a"
                  + " tie of timestamps in a way that ignores the order, such as by value.");
        });
  }

  @Test
  @Order(8)
  void readsSeeAcknowledgedWritesOnABadNetwork() {
    ALL.forEach(settings -> check(settings, QuorumTraffic::run));
  }

  private static void check(Settings settings, Consumer<QuorumCluster> scenario) {
    QuorumCluster.check(Phase.QUORUMS, settings, scenario);
  }
}
