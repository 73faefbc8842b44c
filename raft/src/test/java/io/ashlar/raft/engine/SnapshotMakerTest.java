package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.TestCluster;
import io.ashlar.raft.core.Entry;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.files.CrashFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SnapshotMakerTest {
  private static final int MAX_LOG_BYTES = 100;

  private final List<Snapshot> made = new ArrayList<>();
  private final Applier applier =
      new Applier(
          new ReplicatedState(new TestCluster.Texts(), 0),
          Runnable::run,
          Runnable::run,
          last -> {},
          failure -> {},
          () -> {},
          EngineObserver.NONE);
  private final SnapshotMaker maker =
      new SnapshotMaker(
          "alpha",
          applier,
          Runnable::run,
          Runnable::run,
          new SnapshotStore(CrashFileSystem.create().getPath("/alpha")),
          new SplittableRandom(1),
          MAX_LOG_BYTES,
          made::add);

  /** With a slow connection, the follower would begin again and again. */
  @Test
  void waitsWhileAFollowerGetsTheLastSnapshot() {
    applier.apply(List.of(new Entry(1, 1, new byte[1])), List.of());

    maker.count(MAX_LOG_BYTES + 1, false);
    int meanwhile = made.size();
    maker.count(1, true);

    assertThat(meanwhile).isZero();
    assertThat(made).hasSize(1);
  }
}
