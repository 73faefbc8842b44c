package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 4 of the Raft lab. From here on, each host regularly asks for a snapshot. */
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 4 (snapshots)")
class RaftSnapshotTest {
  @Test
  void snapshot() {
    RaftCluster.check(
        "snapshot",
        Phase.SNAPSHOTS,
        3,
        cluster -> {
          cluster.commit(3);
          cluster.followers().get(0).crash();
          cluster.commit(25);

          // The leader has discarded the entries that this follower needs.
          cluster.restart(cluster.all());
          cluster.commit(1);
          cluster.checkSameState();

          cluster.all().forEach(RaftHost::crash);
          cluster.restart(cluster.all());
          cluster.commit(1);
          cluster.checkSameState();
        });
  }

  @Test
  void snapshotReplacesAConflictingLog() {
    RaftCluster.check(
        "snapshotReplacesAConflictingLog",
        Phase.SNAPSHOTS,
        3,
        cluster -> {
          cluster.commit(1);
          RaftHost first = cluster.awaitLeader();
          cluster.cutOff(first);
          cluster.propose(first, 40);
          cluster.commit(25);

          // The first leader's uncommitted entries reach beyond the snapshot that it now gets.
          cluster.reconnectAll();
          cluster.commit(1);
          cluster.checkSameState();
        });
  }
}
