package io.ashlar.raft.simulation;

import io.ashlar.testkit.random.SeededRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The situations of part 3D of MIT's course 6.5840, "log compaction". Each server takes a snapshot
 * after ten entries and forgets what it covers.
 */
class SnapshotScenariosTest {
  private enum Absence {
    NONE,
    CUT_OFF,
    CRASHED
  }

  @Test
  @DisplayName("3D SnapshotBasic")
  void serversMakeProgressAfterLogCompaction() {
    takeTurns(ScenarioCluster.withSnapshots(3), Absence.NONE);
  }

  @Test
  @DisplayName("3D SnapshotInstall")
  void serverThatWasCutOffReceivesASnapshot() {
    takeTurns(ScenarioCluster.withSnapshots(3), Absence.CUT_OFF);
  }

  @Test
  @DisplayName("3D SnapshotInstallUnreliable")
  void serverThatWasCutOffReceivesASnapshotOverABadNetwork() {
    ScenarioCluster lab = ScenarioCluster.withSnapshots(3);
    lab.reorder(0);
    takeTurns(lab, Absence.CUT_OFF);
  }

  @Test
  @DisplayName("3D SnapshotInstallCrash")
  void serverThatHadCrashedReceivesASnapshot() {
    takeTurns(ScenarioCluster.withSnapshots(3), Absence.CRASHED);
  }

  @Test
  @DisplayName("3D SnapshotInstallUnCrash")
  void serverThatHadCrashedReceivesASnapshotOverABadNetwork() {
    ScenarioCluster lab = ScenarioCluster.withSnapshots(3);
    lab.reorder(0);
    takeTurns(lab, Absence.CRASHED);
  }

  /** Thirty times, one server misses more entries than the others keep. */
  private static void takeTurns(ScenarioCluster lab, Absence absence) {
    SeededRandom random = lab.random();
    lab.awaitLeader();
    lab.agree("first", 3);

    for (int round = 0; round < 30; round++) {
      int absent = round % 3 == 1 ? lab.awaitLeader() : 1 + random.nextInt(3);
      if (absence == Absence.CUT_OFF) {
        lab.disconnect(absent);
      } else if (absence == Absence.CRASHED) {
        lab.crash(absent);
      }
      int others = absence == Absence.NONE ? 3 : 2;
      lab.agree("meanwhile " + round, others);
      int leader = lab.leader();
      for (int i = random.nextInt(20); leader != 0 && i > 0; i--) {
        lab.start(leader, "command " + round + "." + i);
      }
      lab.agree("together " + round, others);
      lab.restart(absent);
      lab.connect(absent);
      lab.agree("all " + round, 3);
    }
  }

  @Test
  @DisplayName("3D SnapshotAllCrash")
  void allServersRestartFromTheirSnapshots() {
    ScenarioCluster lab = ScenarioCluster.withSnapshots(3);
    lab.awaitLeader();

    for (int round = 0; round < 5; round++) {
      for (int i = 0; i < 15; i++) {
        lab.agree("command " + round + "." + i, 3);
      }
      restartAll(lab);
      lab.agree("after restart " + round, 3);
    }
  }

  @Test
  @DisplayName("3D SnapshotInit")
  void serversThatRestartTwiceKeepTheirSnapshots() {
    ScenarioCluster lab = ScenarioCluster.withSnapshots(3);
    lab.awaitLeader();
    for (int i = 0; i < 12; i++) {
      lab.agree("command " + i, 3);
    }

    restartAll(lab);
    lab.agree("after the first restart", 3);
    restartAll(lab);

    lab.agree("after the second restart", 3);
  }

  private static void restartAll(ScenarioCluster lab) {
    for (int server = 1; server <= lab.size(); server++) {
      lab.crash(server);
    }
    for (int server = 1; server <= lab.size(); server++) {
      lab.restart(server);
    }
  }
}
