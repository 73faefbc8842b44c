package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The situations of part 3B of MIT's course 6.5840, "log". */
class AgreementScenariosTest {
  /** How long a command that cannot be committed is given to be committed nevertheless. */
  private static final Duration IN_VAIN = Duration.ofSeconds(2);

  @Test
  @DisplayName("3B BasicAgree")
  void allServersApplyCommandsInOrder() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    lab.awaitLeader();

    long first = lab.agree("1", 3);
    long second = lab.agree("2", 3);
    long third = lab.agree("3", 3);

    assertThat(List.of(second, third)).containsExactly(first + 1, first + 2);
  }

  @Test
  @DisplayName("3B RPCBytes")
  void eachCommandIsSentToEachFollowerOnce() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    lab.awaitLeader();
    lab.agree("first", 3);
    long before = lab.requestBytes();

    for (int i = 0; i < 10; i++) {
      lab.agree(Integer.toString(i).repeat(5_000), 3);
    }

    assertThat(lab.requestBytes() - before).isBetween(100_000L, 200_000L);
  }

  @Test
  @DisplayName("3B FollowerFailure")
  void aMajorityGoesOnWithoutAFollowerAndAMinorityDoesNot() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int leader = lab.awaitLeader();
    lab.agree("all", 3);

    lab.disconnect(leader % 3 + 1);
    lab.agree("two", 2);
    lab.disconnect((leader + 1) % 3 + 1);
    long alone = lab.start(leader, "one");
    lab.run(IN_VAIN);

    assertThat(lab.appliedBy(alone)).isZero();
  }

  @Test
  @DisplayName("3B LeaderFailure")
  void aMajorityGoesOnWithoutItsLeaderAndAMinorityDoesNot() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int first = lab.awaitLeader();
    lab.agree("all", 3);

    lab.disconnect(first);
    int second = lab.awaitLeader();
    long last = lab.agree("two", 2);
    lab.disconnect(second);
    for (int server = 1; server <= 3; server++) {
      lab.start(server, "nobody");
    }
    lab.run(IN_VAIN);

    assertThat(lab.appliedBy(last + 1)).isZero();
  }

  @Test
  @DisplayName("3B FailAgree")
  void followerCatchesUpWhenItIsBack() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int leader = lab.awaitLeader();
    lab.agree("before", 3);

    lab.disconnect(leader % 3 + 1);
    for (int i = 0; i < 4; i++) {
      lab.agree("meanwhile " + i, 2);
      lab.run(Duration.ofMillis(300));
    }
    lab.connect(leader % 3 + 1);

    lab.agree("after", 3);
  }

  @Test
  @DisplayName("3B FailNoAgree")
  void nothingIsCommittedWithoutAMajority() {
    ScenarioCluster lab = ScenarioCluster.of(5);
    int leader = lab.awaitLeader();
    lab.agree("before", 5);

    for (int i = 1; i <= 3; i++) {
      lab.disconnect((leader - 1 + i) % 5 + 1);
    }
    long alone = lab.start(leader, "two of five");
    lab.run(IN_VAIN);
    int appliedAlone = lab.appliedBy(alone);
    for (int server = 1; server <= 5; server++) {
      lab.connect(server);
    }

    assertThat(appliedAlone).isZero();
    lab.agree("after", 5);
  }

  @Test
  @DisplayName("3B ConcurrentStarts")
  void commandsThatAreProposedTogetherAreAllCommitted() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int leader = lab.awaitLeader();

    List<Long> indexes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      indexes.add(lab.start(leader, "command " + i));
    }
    lab.run(Duration.ofMillis(200));

    assertThat(indexes)
        .allSatisfy(index -> assertThat(lab.appliedBy(index)).isEqualTo(3))
        .extracting(lab::commandAt)
        .containsExactly("command 0", "command 1", "command 2", "command 3", "command 4");
  }

  @Test
  @DisplayName("3B Rejoin")
  void entriesOfALeaderThatWasCutOffAreReplaced() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int first = lab.awaitLeader();
    lab.agree("all", 3);

    lab.disconnect(first);
    List<Long> lost = List.of(lab.start(first, "lost 1"), lab.start(first, "lost 2"));
    int second = lab.awaitLeader();
    lab.agree("second leader", 2);
    lab.disconnect(second);
    lab.connect(first);
    lab.agree("two again", 2);
    lab.connect(second);
    lab.agree("all again", 3);

    assertThat(lost).extracting(lab::commandAt).doesNotContain("lost 1", "lost 2");
  }

  /** Two halves of a cluster write fifty entries each that only one of them may keep. */
  @Test
  @DisplayName("3B Backup")
  void longLogsThatDifferAreRepairedQuickly() {
    ScenarioCluster lab = ScenarioCluster.of(5);
    int first = lab.awaitLeader();
    lab.agree("all", 5);
    int partner = first % 5 + 1;
    List<Integer> others = new ArrayList<>(List.of(1, 2, 3, 4, 5));
    others.removeAll(List.of(first, partner));

    others.forEach(lab::disconnect);
    propose(lab, first, "uncommitted", 50);
    lab.run(Duration.ofMillis(100));
    lab.disconnect(first);
    lab.disconnect(partner);
    others.forEach(lab::connect);
    int second = lab.awaitLeader();
    propose(lab, second, "committed", 50);
    lab.run(Duration.ofMillis(100));

    int down = others.stream().filter(server -> server != second).findFirst().orElseThrow();
    lab.disconnect(down);
    propose(lab, second, "uncommitted again", 50);
    lab.run(Duration.ofMillis(100));
    others.forEach(lab::disconnect);
    lab.connect(first);
    lab.connect(partner);
    lab.connect(down);
    int third = lab.awaitLeader();
    propose(lab, third, "committed again", 50);
    lab.run(Duration.ofMillis(100));
    for (int server = 1; server <= 5; server++) {
      lab.connect(server);
    }

    lab.agree("all again", 5);
  }

  private static void propose(ScenarioCluster lab, int leader, String command, int times) {
    for (int i = 0; i < times; i++) {
      lab.start(leader, command + " " + i);
    }
  }

  @Test
  @DisplayName("3B Count")
  void serversSendFewRequests() {
    ScenarioCluster lab = ScenarioCluster.of(3);
    int leader = lab.awaitLeader();
    long election = lab.requests();
    lab.agree("first", 3);

    long before = lab.requests();
    long last = 0;
    for (int i = 0; i < 10; i++) {
      last = lab.start(leader, "command " + i);
    }
    long end = last;
    lab.runUntil(() -> lab.appliedBy(end) == 3, Duration.ofSeconds(1));
    long tenEntries = lab.requests() - before;
    before = lab.requests();
    lab.run(Duration.ofSeconds(1));

    assertThat(election).isBetween(1L, 30L);
    assertThat(tenEntries).isLessThanOrEqualTo(42);
    assertThat(lab.requests() - before).isLessThanOrEqualTo(60);
  }
}
