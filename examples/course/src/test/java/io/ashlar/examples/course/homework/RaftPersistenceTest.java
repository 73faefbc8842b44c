package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Phase 3 of the Raft lab. From here on, the rules compare each message with the sender's disk. */
@DisplayName("Phase 3 (persistence)")
class RaftPersistenceTest {
  @Test
  void persist() {
    RaftCluster.check(
        "persist",
        Phase.PERSISTENCE,
        3,
        cluster -> {
          cluster.commit(2);
          cluster.all().forEach(RaftHost::crash);
          cluster.restart(cluster.all());
          cluster.commit(1);

          RaftHost behind = cluster.followers().get(0);
          behind.crash();
          cluster.commit(2);

          // Only the disk of the other follower can now supply the last two entries.
          RaftHost informed = cluster.followers().get(0);
          cluster.connected().forEach(RaftHost::crash);
          cluster.restart(List.of(behind, informed));
          cluster.commit(1);

          cluster.restart(cluster.all());
          cluster.commit(1);
        });
  }
}
