package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import io.ashlar.examples.course.homework.raft.Message;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 2 of the Raft lab. No member restarts, because nothing has to be saved yet. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 2 (replication)")
class RaftReplicationTest {
  private static final int TWO_HEARTBEATS_MILLIS = 110;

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

  @Test
  @Order(7)
  void halfOfTheMembersCommitNothing() {
    RaftCluster.check(
        "halfOfTheMembersCommitNothing",
        Phase.REPLICATION,
        4,
        cluster -> {
          cluster.commit(1);
          replicateToOnly(cluster, cluster.followers().get(0));

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }

  /** What a leader has learned about its followers is worthless when it leads again. */
  @Test
  @Order(8)
  void secondLeadership() {
    RaftCluster.check(
        "secondLeadership",
        Phase.REPLICATION,
        5,
        cluster -> {
          cluster.commit(1);
          RaftHost leader = cluster.awaitLeader();
          RaftHost follower = cluster.followers().get(0);
          replicateToOnly(cluster, follower);
          Message oldReply = leader.lastReceived.get(follower.name());

          // Another leader overwrites the entries that the follower has acknowledged.
          cluster.commit(1);
          cluster.reconnectAll();
          cluster.commit(1);

          // New entries take the same indexes, and again reach only two of five members. Neither
          // the old matchIndex nor a duplicate of the old reply may count as the third.
          cluster.cutOff(follower);
          cluster.elect(leader);
          replicateToOnly(cluster, cluster.followers().get(0));
          leader.receive(follower.name(), oldReply);
          cluster.runFor(TWO_HEARTBEATS_MILLIS);

          cluster.reconnectAll();
          cluster.commit(1);
        });
  }

  /** Cuts off the leader with one follower. The rules fail the run if they commit a new entry. */
  private static void replicateToOnly(RaftCluster cluster, RaftHost follower) {
    RaftHost leader = cluster.awaitLeader();
    cluster.cutOff(leader, follower);
    cluster.propose(leader, 10);
    cluster.runFor(TWO_HEARTBEATS_MILLIS);
  }
}
