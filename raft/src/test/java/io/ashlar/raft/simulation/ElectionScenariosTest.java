package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The situations of part 3A of MIT's course 6.5840, "leader election". They are written from their
 * descriptions and run in virtual time.
 */
class ElectionScenariosTest {
  @Test
  @DisplayName("3A InitialElection")
  void oneLeaderIsElectedAndStays() {
    ScenarioCluster lab = ScenarioCluster.of(3);

    int leader = lab.awaitLeader();
    lab.run(Duration.ofMillis(100));
    long term = lab.term(leader);
    lab.run(Duration.ofSeconds(2));

    assertThat(List.of(lab.term(1), lab.term(2), lab.term(3))).containsOnly(term);
    assertThat(lab.leader()).isEqualTo(leader);
  }

  @Test
  @DisplayName("3A ReElection")
  void anotherLeaderReplacesOneThatIsCutOff() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int first = lab.awaitLeader();

    lab.disconnect(first);
    int second = lab.awaitLeader();
    lab.connect(first);
    lab.run(ScenarioCluster.ELECTION);
    assertThat(lab.leader()).isEqualTo(second).isNotEqualTo(first);

    // Without a majority there is no leader.
    int other = 6 - first - second;
    lab.disconnect(second);
    lab.disconnect(other);
    lab.run(ScenarioCluster.ELECTION.multipliedBy(2));
    assertThat(lab.leader()).isZero();

    lab.connect(other);
    int third = lab.awaitLeader();
    lab.connect(second);
    lab.run(ScenarioCluster.ELECTION);
    assertThat(lab.leader()).isEqualTo(third);
  }

  @Test
  @DisplayName("3A ManyElections")
  void fourOfSevenServersAlwaysFindALeader() {
    ScenarioCluster lab = ScenarioCluster.of(7);
    lab.awaitLeader();

    for (int round = 0; round < 10; round++) {
      while (connected(lab) > 4) {
        lab.disconnect(1 + lab.random().nextInt(7));
      }
      lab.awaitLeader();
      for (int server = 1; server <= 7; server++) {
        lab.connect(server);
      }
    }
    lab.awaitLeader();
  }

  private static int connected(ScenarioCluster lab) {
    int count = 0;
    for (int server = 1; server <= lab.size(); server++) {
      count += lab.isConnected(server) ? 1 : 0;
    }
    return count;
  }

  /**
   * Servers 1, 2 and 3 reach each other, 4 reaches only 2 and 5 only 3. If a server that hears no
   * leader could raise the term, server 4 would depose leader 3 again and again (Howard, "Raft does
   * not guarantee liveness in the face of network faults", 2020).
   */
  @Test
  void leaderStaysUnderPartialConnectivity() {
    ScenarioCluster lab = ScenarioCluster.of(5);
    lab.cut(4, 1);
    lab.cut(4, 3);
    lab.cut(4, 5);
    lab.cut(5, 1);
    lab.cut(5, 2);

    lab.awaitLeader();
    lab.run(ScenarioCluster.ELECTION.multipliedBy(3));
    int leader = lab.awaitLeader();
    long term = lab.term(leader);
    lab.run(Duration.ofMinutes(1));

    assertThat(lab.leader()).isEqualTo(leader);
    assertThat(lab.term(leader)).isEqualTo(term);
    lab.agree("progress", 3);
  }
}
