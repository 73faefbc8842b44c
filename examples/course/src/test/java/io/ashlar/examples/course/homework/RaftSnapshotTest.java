package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Phase 4 of the Raft lab. From here on, each host regularly asks for a snapshot. */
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
}
