package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.RoleChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a member explains its role in the log. */
class RoleReporterTest {
  private final RoleReporter roles =
      new RoleReporter(
          "alpha", id -> id == 1 ? "alpha" : "beta", new LeaderListeners("alpha", Runnable::run));
  private LogCapture log;

  @BeforeEach
  void readLog() {
    log = LogCapture.of(RoleReporter.class).quiet().level(Level.INFO);
  }

  @AfterEach
  void leaveLog() {
    log.close();
  }

  @Test
  void eachChangeOfRoleOrTermIsLoggedWithItsReason() {
    roles.onRoleChange(new RoleChange(Role.PRE_CANDIDATE, 0, 0, "no leader for 21 ticks"));
    roles.onRoleChange(new RoleChange(Role.PRE_CANDIDATE, 0, 0, "no leader for 43 ticks"));
    roles.onRoleChange(new RoleChange(Role.CANDIDATE, 1, 0, "a majority would vote for it"));
    roles.onRoleChange(new RoleChange(Role.LEADER, 1, 1, "a majority voted for it"));
    roles.onRoleChange(new RoleChange(Role.FOLLOWER, 1, 0, "no majority responds"));
    roles.onRoleChange(new RoleChange(Role.FOLLOWER, 2, 2, "member 2 leads"));

    assertThat(log.messages())
        .containsExactly(
            "alpha starts a pre-vote in term 0: no leader for 21 ticks",
            "alpha asks for votes in term 1: a majority would vote for it",
            "alpha leads in term 1: a majority voted for it",
            "alpha waits for a leader in term 1: no majority responds",
            "alpha follows beta in term 2: beta leads");
  }

  /** There are two checks in a second. */
  @Test
  void missingLeaderIsExplainedOnceAfterFiveSeconds() {
    List<Integer> explained = new ArrayList<>();
    for (int check = 1; check <= 100; check++) {
      int number = check;
      roles.maybeWarnOfMissingLeader(() -> {
        explained.add(number);
        return "no leader";
      });
    }

    assertThat(explained).containsExactly(10);
  }
}
