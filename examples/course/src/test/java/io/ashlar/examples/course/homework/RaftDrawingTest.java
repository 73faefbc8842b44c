package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import org.junit.jupiter.api.Test;

/** The run behind {@code check draw}. It needs only phase 1 of the Raft lab. */
class RaftDrawingTest {
  @Test
  void drawsAPartitionAndACrash() {
    new RaftCluster(Phase.ELECTIONS, 5, 1)
        .run(
            "elections",
            cluster -> {
              cluster.runFor(700);
              cluster.cutOff(cluster.awaitLeader(), cluster.followers().get(0));
              cluster.runFor(900);
              cluster.reconnectAll();
              cluster.runFor(500);

              cluster.cutOff(cluster.followers().get(0));
              cluster.runFor(900);
              cluster.reconnectAll();
              cluster.runFor(900);

              cluster.awaitLeader().crash();
              cluster.runFor(800);
              System.out.println(cluster.draw("elections"));
            });
  }
}
