package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.engine.HeapBudget;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.generated.Sweeps;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member returns over a slow link while the writes continue, and take up to half of that link.
 * The state is many times as large as the log between two snapshots, and as the heap for the log.
 *
 * <p>If the leader replaced its snapshot during each download, the member would never catch up.
 */
@Tag("generated")
class CatchUpSimulationTest {
  private static final int COMMAND_BYTES = 1_000;

  /** An entry travels with its own header, and in the worst case with those of a whole request. */
  private static final int WIRE_BYTES = COMMAND_BYTES + 80;

  /** The time to connect, to change the membership, and to repeat a request. */
  private static final Duration SLACK = Duration.ofSeconds(8);

  private enum Absence {
    LOSES_ITS_DISK,
    MISSES_MORE_THAN_THE_LEADER_KEEPS
  }

  private enum Storage {
    /** Each snapshot writes the whole state. */
    HEAP,
    /** Each snapshot links to a table. */
    DISK
  }

  private record PaddedMachine(ChecksumStateMachine checksum, Storage storage, int stateBytes)
      implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return checksum.apply(index, command);
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      SnapshotTask task = checksum.snapshot(folder);
      Path table = folder.getFileSystem().getPath("/table");
      return () -> {
        task.write();
        if (storage == Storage.HEAP) {
          Files.write(folder.resolve("table"), new byte[stateBytes]);
        } else {
          Files.createLink(
              folder.resolve("table"), Files.exists(table) ? table : writeTable(table));
        }
      };
    }

    private Path writeTable(Path table) throws IOException {
      SnapshotStore.fsync(Files.write(table, new byte[stateBytes]));
      return table;
    }

    @Override
    public void restore(Path folder) throws IOException {
      checksum.restore(folder);
    }
  }

  private static SimulationCheck runner() {
    return SimulationCheck.of(CatchUpSimulationTest::run)
        .withOptions(options -> options.disk(node -> CrashFileSystem.create()));
  }

  @Test
  @Tag("long")
  void memberCatchesUpWhileWritesContinue() {
    runner()
        .demanding("a snapshot replaced a log", "a leader read old entries")
        .sweep(Sweeps.seeds(Tier.select(8, 8, 500)));
  }

  /** Does not search for the faults that matter, so that a mutant fails quickly. */
  @Test
  void firstSeeds() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(runner().run(seed).failure()).as("seed %d", seed).isNull();
    }
  }

  private static void run(Simulation simulation) {
    SeededRandom random = simulation.random("catch-up");
    int stateBytes = random.nextInt(300_000, 600_000);
    int maxLogBytes = random.nextInt(8_000, 20_000);
    Storage storage = Storage.values()[random.nextInt(Storage.values().length)];
    Tuning tuning =
        new Tuning(
            options -> options.withMaxInflightBytes(1 << 14).withMaxBatchBytes(1 << 12),
            1 << 16,
            maxLogBytes,
            1 << 20,
            1 << random.nextInt(12, 17),
            Long.MAX_VALUE,
            new HeapBudget(1 << random.nextInt(12, 17)));
    Supplier<StateMachine> machines =
        () -> new PaddedMachine(new ChecksumStateMachine(), storage, stateBytes);
    SimulatedCluster cluster =
        new SimulatedCluster(
            simulation,
            new ClusterPlan(3, machines, Duration.ofSeconds(1), 0, maxLogBytes, tuning, false));
    try {
      run(simulation, cluster, random, stateBytes);
    } finally {
      cluster.release();
    }
  }

  private static void run(
      Simulation simulation, SimulatedCluster cluster, SeededRandom random, int stateBytes) {
    Audit audit = cluster.audit();
    cluster.ambush().end();
    assertThat(simulation.runUntil(audit::haveJoined, SLACK)).isTrue();
    int linkRate = random.nextInt(40_000, 100_000);
    int writeRate = linkRate * random.nextInt(35, 51) / 100;
    long pauseMicros = 1_000_000L * WIRE_BYTES / writeRate;
    Runnable write =
        () -> cluster.propose(audit.newestLeader(), new byte[COMMAND_BYTES], result -> {});
    simulation.executor().scheduleAtFixedRate(write, 0, pauseMicros, TimeUnit.MICROSECONDS);

    int member = 1 + audit.newestLeader() % cluster.size();
    cluster.node(member).crash(CrashKind.PROCESS_KILL);
    Absence absence = Absence.values()[random.nextInt(Absence.values().length)];
    long missedBytes = absence == Absence.LOSES_ITS_DISK ? stateBytes / 4 : 4L * stateBytes;
    simulation.runFor(Duration.ofSeconds(1 + missedBytes / writeRate));
    if (absence == Absence.LOSES_ITS_DISK) {
      audit.forgetDisk(member);
      cluster.member(member).changeDirectory(root -> SnapshotStore.delete(root.resolve("raft")));
    }
    cluster.limitLinksTo(member, linkRate);
    cluster.node(member).restart();

    // The member needs the snapshot and the log after it, which a costly snapshot lengthens.
    long neededBytes = 2L * stateBytes;
    Duration limit = SLACK.plusSeconds(3 * neededBytes / (2L * (linkRate - writeRate)));
    long missed = audit.committed();
    BooleanSupplier hasCaughtUp =
        () ->
            audit.membership().isVoter(audit.id(member))
                && audit.applied(member) > Math.max(missed, audit.committed() - 10);
    if (!simulation.runUntil(hasCaughtUp, limit)) {
      throw new AssertionError(
          "after %s, the member has applied %d of %d entries"
              .formatted(limit, audit.applied(member), audit.committed()));
    }
  }
}
