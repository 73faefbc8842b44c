package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log stays bounded whatever becomes of the snapshots. */
class BoundedLogTest {
  private static final int MAX_LOG_BYTES = 100_000;
  private static final byte[] COMMAND = new byte[1_000];
  private static final int COMMANDS_IN_A_FULL_LOG = 3 * MAX_LOG_BYTES / COMMAND.length;
  private static final Tuning TUNING =
      new Tuning(
          UnaryOperator.identity(), 1 << 16, 10_000, 2 * MAX_LOG_BYTES, 1 << 16, Long.MAX_VALUE);

  private final Set<String> failing = new HashSet<>();
  private final Set<String> hanging = new HashSet<>();
  private final List<Runnable> hangingTasks = new ArrayList<>();
  private final Map<String, Counter> counters = new HashMap<>();
  private final List<Long> countsAtSnapshots = new ArrayList<>();
  private int stateBytes;
  private final VirtualGroup group = new VirtualGroup(this::configure);

  private final class Counter implements StateMachine {
    private final String member;
    private long count;

    Counter(String member) {
      this.member = member;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return null;
    }

    @Override
    public SnapshotTask snapshot(Path folder) throws IOException {
      if (failing.contains(member)) {
        throw new IOException("no space left");
      }
      countsAtSnapshots.add(count);
      String state = count + " ".repeat(stateBytes);
      return () -> Files.writeString(folder.resolve("count"), state);
    }

    @Override
    public void restore(Path folder) throws IOException {
      count = Long.parseLong(Files.readString(folder.resolve("count")).strip());
    }
  }

  private void configure(SimulatedNode node, RaftNodeBuilder builder) {
    counters.put(node.name(), new Counter(node.name()));
    builder.instrument(TUNING, EngineObserver.NONE);
    builder
        .stateMachine(counters.get(node.name()))
        .maxLogBytes(MAX_LOG_BYTES)
        .executors(purpose -> executor(node, purpose));
  }

  private Executor executor(SimulatedNode node, String purpose) {
    Executor executor = node.executor(purpose);
    return task -> {
      if (purpose.equals("snapshots") && hanging.contains(node.name())) {
        hangingTasks.add(() -> executor.execute(task));
      } else {
        executor.execute(task);
      }
    };
  }

  /** Returns how many calls succeeded before the first failure. */
  private int call(String member, int calls) {
    for (int done = 0; done < calls; done++) {
      CompletableFuture<byte[]> call = group.node(member).client().callAsync(COMMAND);
      group.await(call::isDone);
      if (call.isCompletedExceptionally()) {
        return done;
      }
    }
    return calls;
  }

  private long count(String member) {
    return group.result(group.node(member).readAsync(() -> counters.get(member).count));
  }

  @Test
  void membersStopWhenSnapshotsKeepFailingAndRestartsDoNotGrowTheLog() {
    failing.addAll(VirtualNodes.NAMES);
    String leader = group.leader();

    long acknowledged = call(leader, 1_000);

    assertThat(acknowledged).isLessThan(COMMANDS_IN_A_FULL_LOG);
    assertThat(group.describe(leader)).contains("snapshots keep failing", "no space left");
    assertThat(group.node(leader).runtime().snapshotCounters().failed()).isGreaterThan(1);
    for (int restart = 0; restart < 5; restart++) {
      for (String name : VirtualNodes.NAMES) {
        group.restart(name);
        group.node(name).proposeAsync(COMMAND);
      }
      group.run(5_000);
    }
    failing.clear();
    VirtualNodes.NAMES.forEach(group::restart);
    assertThat(count(leader)).isBetween(acknowledged, acknowledged + 1);
    assertThat(call(leader, 500)).isEqualTo(500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void memberWhoseSnapshotHangsTakesNoMoreEntriesWhileTheOthersContinue(boolean isLeader) {
    String victim = isLeader ? group.leader() : group.followers().get(0);
    hanging.add(victim);

    assertThat(call(group.followers().get(1), 1_000)).isEqualTo(1_000);

    assertThat(counters.get(victim).count).isLessThan(COMMANDS_IN_A_FULL_LOG);
    assertThat(group.describe(victim)).contains("its log is full");
    hanging.clear();
    hangingTasks.forEach(Runnable::run);
    assertThat(count(victim)).isEqualTo(1_000);
  }

  /** Fails if all members pause for their snapshots together. */
  @Test
  void membersTakeTheirSnapshotsAtDifferentEntries() {
    call(group.leader(), 1_000);

    assertThat(Set.copyOf(countsAtSnapshots)).hasSizeGreaterThan(countsAtSnapshots.size() * 3 / 4);
  }

  /** Snapshots become rarer as the state grows. */
  @Test
  void tenTimesTheStateCostsLittleMoreForEachCommand() {
    assertThat(bytesPerCommand(4 * MAX_LOG_BYTES / 10) * 2)
        .isGreaterThan(bytesPerCommand(4 * MAX_LOG_BYTES));
  }

  /** Returns the bytes that all members write for one command, to their logs and snapshots. */
  private long bytesPerCommand(int stateBytes) {
    this.stateBytes = stateBytes;
    countsAtSnapshots.clear();
    int commands = call(group.leader(), 3_000);
    return 3L * COMMAND.length + (long) countsAtSnapshots.size() * stateBytes / commands;
  }
}
