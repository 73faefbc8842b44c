package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.network.Cluster;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.steady.ResourceUsage;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients come and go, and replace old keys by new ones. The soak tier has the default sizes, and
 * the long tier a sixty-fourth of each. The third member has a process of its own.
 */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class SteadyStateTest {
  private static final int SCALE = Tier.select(1, 1, 64);
  private static final int LOG_BYTES = SCALE << 20;

  /**
   * The log keeps up to four old segments for reuse, and may need them only late in the run. A
   * segment exceeds its size by a step of 1 MiB.
   */
  private static final long MAX_SPARE_BYTES = 4L * (LOG_BYTES + (1 << 20));

  private static final int MAX_CLOSING_CLIENTS = 4;
  private static final int CALLS_PER_CLIENT = 768 * SCALE;
  private static final int LIVE_KEYS = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final CommandTypes<String, Integer> TYPES =
      CommandTypes.of(String.class, Integer.class);

  enum ThirdMember {
    HEALTHY,
    DEAD,
    FROZEN
  }

  public record Notes(Map<Long, String> byIndex) {}

  /** Adds a note, deletes the oldest one, and returns their number. */
  static final class RecentNotes extends TypedStateMachine<String, Integer> {
    private Notes notes = new Notes(new LinkedHashMap<>());

    RecentNotes() {
      super(TYPES);
    }

    @Override
    protected Integer execute(long index, String note) {
      notes.byIndex.put(index, note);
      if (notes.byIndex.size() > LIVE_KEYS) {
        notes.byIndex.remove(notes.byIndex.keySet().iterator().next());
      }
      return notes.byIndex.size();
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(Notes.class, () -> notes, saved -> notes = saved);
    }

    public static void main(String[] arguments) throws InterruptedException {
      start("gamma", arguments[0], Path.of(arguments[1]));
      Thread.currentThread().join();
    }
  }

  private static RaftNode start(String name, String members, Path directory) {
    RaftNodeBuilder builder =
        RaftNode.builder(Cluster.of(name, members).withDirectory(directory.resolve(name)));
    Tuning usual = Tuning.DEFAULTS;
    builder.instrument(
        new Tuning(
            usual.core(),
            LOG_BYTES,
            LOG_BYTES / 16,
            usual.overdueBytes(),
            usual.pieceBytes(),
            usual.maxTickNanos()),
        EngineObserver.NONE);
    return builder
        .stateMachine(new RecentNotes())
        .maxLogBytes(LOG_BYTES)
        .timeout(TIMEOUT)
        .serveClients()
        .build();
  }

  @ParameterizedTest
  @EnumSource
  void nothingGrowsWithAConstantState(ThirdMember third, @TempDir Path directory) throws Exception {
    assumeTrue(third != ThirdMember.FROZEN || !OS.WINDOWS.isCurrentOs());
    String members = String.join(",", LocalMembers.members("alpha", "beta", "gamma"));
    try (RaftNode alpha = start("alpha", members, directory);
        RaftNode beta = start("beta", members, directory);
        ChildJvm gamma =
            ChildJvm.builder(RecentNotes.class).arguments(members, directory.toString()).start()) {
      MeterRegistry meters = new SimpleMeterRegistry();
      new RaftMetrics(alpha).bindTo(meters);
      await().atMost(TIMEOUT).until(() -> alpha.status().isVoter() && beta.status().isVoter());
      if (third == ThirdMember.DEAD) {
        gamma.kill();
      } else if (third == ThirdMember.FROZEN) {
        gamma.suspend();
      }

      List<CompletableFuture<Void>> closing = new ArrayList<>();
      SteadyState.ofProcess(6L * LOG_BYTES)
          .gauge(
              "disk bytes",
              () -> ResourceUsage.diskBytes(directory.resolve("alpha")),
              MAX_SPARE_BYTES + LOG_BYTES)
          .gauge("meters", () -> meters.getMeters().size(), 0)
          .verify(round -> {
            RaftClient client =
                RaftClient.builder(Cluster.ofClient(members)).timeout(TIMEOUT).build();
            visit(client);
            // Closing waits a few seconds for a frozen member, while the next clients already work.
            closing.add(
                CompletableFuture.runAsync(client::close, task -> new Thread(task).start()));
            if (closing.size() == MAX_CLOSING_CLIENTS) {
              closing.forEach(CompletableFuture::join);
              closing.clear();
            }
          });

      VirtualThreads.assertSchedulable();
      assertThat(beta.client().call(TYPES, "the last")).isEqualTo(LIVE_KEYS);
    }
  }

  private static void visit(RaftClient client) throws InterruptedException {
    String note = "x".repeat(1_000);
    Thread impatient =
        Thread.ofVirtual().unstarted(() -> catchThrowable(() -> client.call(TYPES, note)));
    impatient.start();
    List<CompletableFuture<Integer>> calls =
        Stream.generate(() -> client.callAsync(TYPES, note)).limit(CALLS_PER_CLIENT).toList();
    impatient.interrupt();
    calls.forEach(CompletableFuture::join);
    impatient.join();
    // A session keeps its last results for a minute, which is longer than this test may run. The
    // next command tells the group that they have arrived.
    client.call(TYPES, note);
  }
}
