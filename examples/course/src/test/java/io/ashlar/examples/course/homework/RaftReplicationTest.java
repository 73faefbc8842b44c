package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Phase 2 of the Raft lab. No member restarts, because nothing has to be saved yet. */
@TestMethodOrder(OrderAnnotation.class)
@DisplayName("Phase 2 (replication)")
class RaftReplicationTest {
  @Test
  @Order(1)
  void basicAgree() {
    RaftCluster.check(
        "basicAgree",
        Phase.REPLICATION,
        3,
        cluster -> {
          cluster.commit(1);
          cluster.propose(cluster.followers().get(0), 1);
          cluster.commit(1);
          cluster.commit(1);
        });
  }

  @Test
  @Order(2)
  void failAgree() {
    RaftCluster.check(
        "failAgree",
        Phase.REPLICATION,
        3,
        cluster -> {
          cluster.commit(1);
          cluster.cutOff(cluster.followers().get(0));
          cluster.commit(3);

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }

  @Test
  @Order(3)
  void failNoAgree() {
    RaftCluster.check(
        "failNoAgree",
        Phase.REPLICATION,
        5,
        cluster -> {
          cluster.commit(1);
          RaftHost leader = cluster.awaitLeader();
          cluster.followers().subList(0, 3).forEach(cluster::cutOff);

          // The rules fail the run if the two remaining members commit this entry.
          cluster.propose(leader, 1);
          cluster.runFor(2000);

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }

  /** The network reorders the requests that carry these commands. */
  @Test
  @Order(4)
  void concurrentStarts() {
    RaftCluster.check("concurrentStarts", Phase.REPLICATION, 3, cluster -> cluster.commit(20));
  }

  @Test
  @Order(5)
  void rejoin() {
    RaftCluster.check(
        "rejoin",
        Phase.REPLICATION,
        3,
        cluster -> {
          cluster.commit(1);
          RaftHost first = cluster.awaitLeader();
          cluster.cutOff(first);
          cluster.propose(first, 3);
          cluster.commit(1);

          // The first leader returns with a longer log, whose end must be overwritten.
          cluster.cutOff(cluster.awaitLeader());
          cluster.reconnect(first);
          cluster.commit(1);

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }

  @Test
  @Order(6)
  void backup() {
    RaftCluster.check(
        "backup",
        Phase.REPLICATION,
        5,
        cluster -> {
          cluster.commit(1);
          RaftHost first = cluster.awaitLeader();
          RaftHost firstFollower = cluster.followers().get(0);
          cluster.cutOff(first, firstFollower);
          cluster.propose(first, 20);
          cluster.commit(20);

          RaftHost second = cluster.awaitLeader();
          cluster.cutOff(second, cluster.followers().get(0));
          cluster.propose(second, 20);

          // Only one connected member has the committed entries. It must win, and repair the
          // others.
          cluster.reconnect(first, firstFollower);
          cluster.commit(20);

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }
}
