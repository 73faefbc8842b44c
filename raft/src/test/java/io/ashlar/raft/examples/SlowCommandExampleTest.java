package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftMetrics;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftStats;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The timings of a member tell a slow state machine from a slow disk. */
class SlowCommandExampleTest {
  private static final CommandTypes<Long, Long> TYPES = CommandTypes.of(Long.class, Long.class);

  /** The slow parts advance the member's clock by this much instead of sleeping. */
  private final AtomicLong nanos = new AtomicLong();

  private final CrashFileSystem disk = CrashFileSystem.create();

  /** Each command takes as many milliseconds as it says. */
  private final class Worker extends TypedStateMachine<Long, Long> {
    Worker() {
      super(TYPES);
    }

    @Override
    protected Long execute(long index, Long millis) {
      return nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(Long.class, () -> 0L, saved -> {});
    }
  }

  private RaftNode start() {
    Cluster cluster =
        Cluster.of("alpha", "alpha=localhost:" + FreePorts.next())
            .withBootstrap()
            .withDirectory(disk.getPath("/alpha"));
    RaftNode node =
        RaftNode.builder(cluster)
            .stateMachine(new Worker())
            .ticker(() -> System.nanoTime() + nanos.get())
            .build();
    node.awaitLeader();
    return node;
  }

  @Test
  void slowStateMachineShowsInTheApplies() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (RaftNode node = start()) {
      new RaftMetrics(node).bindTo(registry);

      for (int i = 0; i < 10; i++) {
        node.client().call(TYPES, 400L);
      }

      // snippet: timings
      RaftStats stats = node.stats();
      Duration fsync = stats.fsyncTiming().mean();
      Duration apply = stats.applyTiming().mean();
      // end
      assertThat(apply).isGreaterThanOrEqualTo(Duration.ofMillis(400));
      assertThat(fsync).isPositive();
      FunctionTimer applies = registry.get("ashlar.raft.apply.duration").functionTimer();
      assertThat(applies.count()).isEqualTo(10);
      assertThat(applies.totalTime(TimeUnit.SECONDS)).isGreaterThanOrEqualTo(4);
    }
  }

  @Test
  void slowDiskShowsInTheCommits() {
    try (RaftNode node = start()) {
      node.client().call(TYPES, 0L);
      RaftStats before = node.stats();
      disk.onOperation(operation -> nanos.addAndGet(1_000_000));

      node.client().call(TYPES, 0L);

      RaftStats after = node.stats();
      assertThat(after.commitTiming().minus(before.commitTiming()).mean())
          .isGreaterThanOrEqualTo(Duration.ofMillis(1));
      assertThat(after.fsyncTiming().minus(before.fsyncTiming()).count()).isPositive();
    }
  }
}
