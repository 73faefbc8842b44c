package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 1 of the Raft lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 1 (elections)")
class RaftElectionTest {
  @Test
  @Order(1)
  void initialElection() {
    RaftCluster.check(
        "initialElection",
        Phase.ELECTIONS,
        3,
        cluster -> {
          cluster.awaitLeader();
          cluster.runFor(500);
          RaftHost leader = cluster.awaitLeader();
          long term = leader.member.currentTerm();

          cluster.runFor(2000);

          if (!leader.isLeader() || leader.member.currentTerm() != term) {
            throw new RaftViolation(
                "Leader election (section 5.2)",
                "%s lost the leadership of term %s although nothing failed".formatted(leader, term),
                "Heartbeats must reset each follower's election timer, and a leader must not start"
                    + " an election.");
          }
        });
  }

  @Test
  @Order(2)
  void reElection() {
    RaftCluster.check(
        "reElection",
        Phase.ELECTIONS,
        5,
        cluster -> {
          RaftHost first = cluster.awaitLeader();
          cluster.cutOff(first);
          cluster.awaitLeader();
          cluster.reconnect(first);

          // No side has a majority, so no member may win an election.
          List<RaftHost> followers = cluster.followers();
          cluster.cutOff(followers.get(0), followers.get(1));
          cluster.cutOff(followers.get(2), followers.get(3));
          cluster.runFor(1500);
          cluster.reconnectAll();

          // Three of five members are still a majority.
          cluster.awaitLeader().crash();
          cluster.awaitLeader().crash();
          cluster.awaitLeader();
        });
  }

  @Test
  @Order(3)
  void halfOfTheMembersElectNoLeader() {
    RaftCluster.check(
        "halfOfTheMembersElectNoLeader",
        Phase.ELECTIONS,
        4,
        cluster -> {
          List<RaftHost> followers = cluster.followers();
          cluster.cutOff(followers.get(0), followers.get(1));
          cluster.runFor(1500);
          cluster.reconnectAll();

          cluster.awaitLeader().crash();
          cluster.awaitLeader();
        });
  }
}
