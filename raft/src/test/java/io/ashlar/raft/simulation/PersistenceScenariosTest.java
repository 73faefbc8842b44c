package io.ashlar.raft.simulation;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The situations of part 3C of MIT's course 6.5840, "persistence". Servers lose their power. */
class PersistenceScenariosTest {
  private static final int ITERATIONS = Tier.select(100, 300, 1_000);

  @Test
  @DisplayName("3C Persist1")
  void serversKeepTheirLogsWhenTheyRestart() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    lab.awaitLeader();
    lab.agree("before", 3);

    for (int server = 1; server <= 3; server++) {
      lab.crash(server);
    }
    for (int server = 1; server <= 3; server++) {
      lab.restart(server);
    }
    lab.agree("after all restarted", 3);

    int leader = lab.leader();
    lab.crash(leader);
    lab.agree("without the leader", 2);
    lab.restart(leader);
    lab.agree("with the old leader", 3);

    int follower = lab.leader() % 3 + 1;
    lab.crash(follower);
    lab.agree("without a follower", 2);
    lab.restart(follower);
    lab.agree("with all", 3);
  }

  @Test
  @DisplayName("3C Persist2")
  void differentMajoritiesTakeTurns() {
    ScenarioCluster lab = ScenarioCluster.of(5);
    lab.awaitLeader();

    for (int round = 0; round < 5; round++) {
      lab.agree("all " + round, 5);
      int leader = lab.leader();
      lab.crash(leader % 5 + 1);
      lab.crash((leader + 1) % 5 + 1);
      lab.agree("three " + round, 3);
      lab.crash(leader);
      lab.crash((leader + 2) % 5 + 1);
      lab.crash((leader + 3) % 5 + 1);
      lab.restart(leader % 5 + 1);
      lab.restart((leader + 1) % 5 + 1);
      lab.run(ScenarioCluster.ELECTION);
      lab.restart((leader + 2) % 5 + 1);
      lab.agree("three others " + round, 3);
      lab.restart((leader + 3) % 5 + 1);
      lab.restart(leader);
    }
  }

  @Test
  @DisplayName("3C Persist3")
  void leaderAndFollowerRestartWhileTheThirdServerIsCutOff() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int leader = lab.awaitLeader();
    lab.agree("all", 3);

    int cutOff = leader % 3 + 1;
    int follower = (leader + 1) % 3 + 1;
    lab.disconnect(cutOff);
    lab.agree("two", 2);
    lab.crash(leader);
    lab.crash(follower);
    lab.connect(cutOff);
    lab.restart(leader);
    lab.agree("the other two", 2);
    lab.restart(follower);

    lab.agree("all again", 3);
  }

  /** Leaders crash soon after they take a command, so that logs differ in every way of Figure 8. */
  @Test
  @DisplayName("3C Figure8")
  void leadersThatCrashInTurnLoseNothing() {
    ScenarioCluster lab = ScenarioCluster.of(5);
    SeededRandom random = lab.random();

    for (int i = 0; i < ITERATIONS; i++) {
      int leader = lab.leader();
      if (leader != 0) {
        lab.start(leader, "command " + i);
      }
      lab.run(
          Duration.ofMillis(random.nextInt(10) == 0 ? random.nextInt(500) : random.nextInt(13)));
      if (leader != 0) {
        lab.crash(leader);
      }
      while (up(lab) < 3) {
        lab.restart(1 + random.nextInt(5));
      }
    }
    for (int server = 1; server <= 5; server++) {
      lab.restart(server);
    }

    lab.agree("all", 5);
  }

  private static int up(ScenarioCluster lab) {
    int count = 0;
    for (int server = 1; server <= lab.size(); server++) {
      count += lab.isUp(server) ? 1 : 0;
    }
    return count;
  }

  @Test
  @DisplayName("3C UnreliableAgree")
  void commandsAreCommittedOverABadNetwork() {
    ScenarioCluster lab = ScenarioCluster.unreliable(5);

    for (int i = 0; i < 50; i++) {
      int leader = lab.leader();
      for (int j = 0; leader != 0 && j < 4; j++) {
        lab.start(leader, "command " + i + "." + j);
      }
      lab.agree("command " + i, 1);
    }

    lab.agree("all", 5);
  }

  @Test
  @DisplayName("3C Figure8Unreliable")
  void leadersThatAreCutOffInTurnLoseNothingOverABadNetwork() {
    ScenarioCluster lab = ScenarioCluster.unreliable(5);
    SeededRandom random = lab.random();

    for (int i = 0; i < ITERATIONS; i++) {
      if (i == 200) {
        lab.reorder(0.5);
      }
      int leader = lab.leader();
      if (leader != 0) {
        lab.start(leader, "command " + i);
      }
      lab.run(
          Duration.ofMillis(random.nextInt(10) == 0 ? random.nextInt(500) : random.nextInt(13)));
      if (leader != 0 && random.nextBoolean()) {
        lab.disconnect(leader);
      }
      while (connected(lab) < 3) {
        lab.connect(1 + random.nextInt(5));
      }
    }
    lab.reorder(0);
    for (int server = 1; server <= 5; server++) {
      lab.connect(server);
    }

    lab.agree("all", 5);
  }

  private static int connected(ScenarioCluster lab) {
    int count = 0;
    for (int server = 1; server <= lab.size(); server++) {
      count += lab.isConnected(server) ? 1 : 0;
    }
    return count;
  }

  @Test
  @DisplayName("3C ReliableChurn")
  void serversComeAndGo() {
    churn(ScenarioCluster.of(5));
  }

  @Test
  @DisplayName("3C UnreliableChurn")
  void serversComeAndGoOverABadNetwork() {
    churn(ScenarioCluster.unreliable(5));
  }

  private enum Churn {
    DISCONNECT,
    CRASH,
    CONNECT,
    @Weight(2)
    RESTART
  }

  private static void churn(ScenarioCluster lab) {
    SeededRandom random = lab.random();
    for (int i = 0; i < 100; i++) {
      for (int j = 0; j < 10; j++) {
        int leader = lab.leader();
        if (leader != 0) {
          lab.start(leader, "command " + i + "." + j);
        }
        lab.run(Duration.ofMillis(random.nextInt(40)));
      }
      int server = 1 + random.nextInt(5);
      switch (Choices.sample(random, Churn.class)) {
        case DISCONNECT -> lab.disconnect(server);
        case CRASH -> lab.crash(server);
        case CONNECT -> lab.connect(server);
        case RESTART -> lab.restart(server);
      }
    }
    for (int server = 1; server <= 5; server++) {
      lab.restart(server);
      lab.connect(server);
    }

    lab.agree("all", 5);
  }
}
