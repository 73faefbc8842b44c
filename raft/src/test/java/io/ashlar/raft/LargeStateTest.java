package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.Cluster;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.HeapBudget;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A state on disk that is twenty times as large as the log between two snapshots. */
class LargeStateTest {
  private static final int STATE_BYTES = 400_000;
  private static final int MAX_LOG_BYTES = 20_000;
  private static final int SEGMENT_BYTES = 1 << 14;
  private static final int COMMAND_BYTES = 2_000;

  private final Tuning tuning =
      new Tuning(
          options -> options.withMaxInflightBytes(1 << 14).withMaxBatchBytes(1 << 12),
          SEGMENT_BYTES,
          MAX_LOG_BYTES,
          1 << 20,
          1 << 13,
          Long.MAX_VALUE,
          new HeapBudget(1 << 15));
  private final Map<String, Store> stores = new HashMap<>();
  private final LogCapture log = LogCapture.of("io.ashlar.raft.engine").quiet().level(Level.INFO);
  private final VirtualGroup group = new VirtualGroup(this::configure);
  private long written;

  /** Counts commands. Its snapshots are hard links to a table that never changes. */
  private static final class Store implements DurableStateMachine {
    long count;
    long index;
    int restores;

    @Override
    public byte[] apply(long next, byte[] command) {
      index = next;
      count++;
      return null;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public void clear() {
      count = 0;
      index = 0;
    }

    @Override
    public SnapshotTask snapshot(Path folder) throws IOException {
      Path table = folder.getFileSystem().getPath("/table");
      if (Files.notExists(table)) {
        Files.write(table, new byte[STATE_BYTES]);
      }
      Files.createLink(folder.resolve("table"), table);
      Files.write(folder.resolve("count"), List.of("" + count, "" + index));
      return () -> {};
    }

    @Override
    public void restore(Path folder) throws IOException {
      restores++;
      assertThat(Files.readAllBytes(folder.resolve("table"))).isEqualTo(new byte[STATE_BYTES]);
      List<String> lines = Files.readAllLines(folder.resolve("count"));
      count = Long.parseLong(lines.get(0));
      index = Long.parseLong(lines.get(1));
    }
  }

  private void configure(SimulatedNode node, RaftNodeBuilder builder) {
    builder.instrument(tuning, EngineObserver.NONE);
    builder
        .stateMachine(stores.computeIfAbsent(node.name(), name -> new Store()))
        .maxLogBytes(MAX_LOG_BYTES);
  }

  @AfterEach
  void stopCapturing() {
    log.close();
  }

  private void write(int bytes) {
    RaftClient client = group.node(group.leader()).client();
    for (int left = bytes; left > 0; left -= COMMAND_BYTES) {
      group.result(client.callAsync(new byte[COMMAND_BYTES]));
      written++;
    }
  }

  private void awaitCaughtUp(String member) {
    group.await(() -> stores.get(member).count == written && group.node(member).status().isVoter());
  }

  /** Stops a follower once all members have a snapshot. */
  private String stopFollower() {
    write(2 * MAX_LOG_BYTES);
    for (String member : VirtualNodes.NAMES) {
      // This file system has no link counts, so the first snapshot seems to have written the table.
      awaitCaughtUp(member);
      group.result(group.node(member).snapshotAsync());
    }
    String follower = group.followers().get(0);
    awaitCaughtUp(follower);
    group.kill(follower);
    return follower;
  }

  private void restartEmpty(String member) {
    stores.remove(member);
    group.restart(member, SnapshotStore::delete);
  }

  private CrashFileSystem disk(String member) {
    return (CrashFileSystem) group.directory(member).getFileSystem();
  }

  private List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private long logBytes(String member) throws IOException {
    return SEGMENT_BYTES
        * list(group.directory(member)).stream()
            .filter(file -> file.toString().endsWith(".log"))
            .count();
  }

  private double meter(String member, String name) {
    MeterRegistry registry = new SimpleMeterRegistry();
    Executor process = group.simulation.node(member).executor();
    group.result(
        CompletableFuture.runAsync(
            () -> new RaftMetrics(group.node(member)).bindTo(registry), process));
    return registry.get("ashlar.raft." + name).meter().measure().iterator().next().getValue();
  }

  /** Counts the reads of files whose paths end with a suffix. */
  private LongAdder countReads(String member, String suffix) {
    LongAdder reads = new LongAdder();
    disk(member)
        .onOperation(operation -> {
          if (operation.kind() == OperationKind.READ && operation.path().endsWith(suffix)) {
            reads.increment();
          }
        });
    return reads;
  }

  /**
   * Fails if the leader keeps only 4 MiB of its log after a snapshot, whatever the size of the
   * state.
   */
  @Test
  void memberThatHasMissedLessThanTheStateGetsTheLog() throws IOException {
    String away = stopFollower();
    write(STATE_BYTES);

    group.restart(away);

    awaitCaughtUp(away);
    assertThat(stores.get(away).restores).isZero();
    group.run(2_000);
    for (String member : VirtualNodes.NAMES) {
      assertThat(logBytes(member)).as("the old log is deleted").isLessThan(4 * MAX_LOG_BYTES);
    }
  }

  @Test
  void nextLeaderHasKeptTheLogForAnAbsentMemberToo() {
    String away = stopFollower();
    write(STATE_BYTES / 2);
    group.run(2_000);
    String leader = group.leader();
    String next =
        group.followers().stream().filter(name -> !name.equals(away)).findAny().orElseThrow();
    group.result(
        group.node(leader).client().changeAsync(MembershipChange.transferLeadership(next)));
    write(STATE_BYTES / 2);

    group.restart(away);

    awaitCaughtUp(away);
    assertThat(group.leader()).isEqualTo(next);
    assertThat(stores.get(away).restores).isZero();
  }

  @Test
  void deadMemberDoesNotFillTheDisks() throws IOException {
    String away = stopFollower();
    long mostBytes = 0;

    for (int round = 0; round < 50; round++) {
      write(STATE_BYTES / 10);
      for (String member : VirtualNodes.NAMES) {
        mostBytes = Math.max(mostBytes, logBytes(member));
      }
    }

    assertThat(mostBytes).isBetween(3L * STATE_BYTES / 2, 5L * STATE_BYTES / 2);
    assertThat(logBytes(group.leader())).isLessThan(4 * MAX_LOG_BYTES);
    assertThat(log.linesWith("stopped retaining log entries for " + away))
        .singleElement()
        .asString()
        .startsWith("WARN");
    assertThat(meter(group.leader(), "catchups.abandoned")).isEqualTo(1);
    group.restart(away);
    awaitCaughtUp(away);
  }

  private String beginSlowDownload() {
    String away = stopFollower();
    restartEmpty(away);
    LinkConditions slow = LinkConditions.ofDefaults().withBytesPerSecond(STATE_BYTES / 25);
    group.simulation.network().conditions(group.leader(), away, slow);
    group.await(() -> !log.linesWith("begins to download").isEmpty());
    return away;
  }

  @Test
  void leaderKeepsTheSnapshotThatIsBeingDownloadedAndTheNewestOne() throws IOException {
    String away = beginSlowDownload();
    Path snapshots = group.directory(group.leader()).resolve("snapshots");

    write(5 * MAX_LOG_BYTES);
    group.run(1_000);

    assertThat(list(snapshots)).hasSize(2);
    assertThat(meter(away, "download.remaining")).isBetween(1.0, (double) STATE_BYTES);
    awaitCaughtUp(away);
    assertThat(list(snapshots)).hasSize(1);
    assertThat(log.linesWith("download"))
        .satisfiesExactly(
            line -> assertThat(line).contains(away + " begins to download a snapshot of 400"),
            line -> assertThat(line).matches(".* has downloaded \\d+ of 400\\d+ bytes.*"),
            line -> assertThat(line).matches(".* has downloaded \\d+ of 400\\d+ bytes.*"),
            line -> assertThat(line).contains("has downloaded the snapshot up to entry"));
  }

  @Test
  void memberThatIsTooSlowStartsItsDownloadAgain() throws IOException {
    String away = beginSlowDownload();

    write(3 * STATE_BYTES);
    group.run(100);

    assertThat(list(group.directory(group.leader()).resolve("snapshots")))
        .hasSizeLessThanOrEqualTo(2);
    awaitCaughtUp(away);
    assertThat(log.linesWith("WARN " + away + " starts its download again")).hasSize(1);
    assertThat(meter(away, "download.restarts")).isEqualTo(1);
  }

  @Test
  void leaderThatCannotReadAnOldSegmentSendsASnapshot() {
    String away = stopFollower();
    write(STATE_BYTES / 2);
    String leader = group.leader();
    disk(leader)
        .inject(
            FileFault.ioError(),
            operation ->
                operation.kind() == OperationKind.READ && operation.path().endsWith(".log"));

    group.restart(away);

    awaitCaughtUp(away);
    assertThat(stores.get(away).restores).isPositive();
    assertThat(group.leader()).isEqualTo(leader);
    assertThat(log.linesWith("and sends a snapshot instead")).isNotEmpty();
  }

  /** Fails if each snapshot reads the whole state for its checksums. */
  @Test
  void snapshotsDoNotReadUnchangedTablesEvenAfterARestart() {
    String member = stopFollower();
    group.restart(member);
    LongAdder reads = countReads(member, "table");

    write(5 * MAX_LOG_BYTES);
    awaitCaughtUp(member);
    group.result(group.node(member).snapshotAsync());
    group.result(group.node(member).snapshotAsync()); // of the same entry

    assertThat(log.linesWith(member + " has a snapshot")).hasSizeGreaterThan(5);
    assertThat(reads.sum()).isZero();
  }

  @Test
  void startVerifiesTheFilesOfTheStateOnlyIfItRestoresThem() {
    String member = stopFollower();

    group.restart(member, LargeStateTest::corruptTable);
    awaitCaughtUp(member);
    assertThat(group.directory(member).resolveSibling("raft.corrupt")).doesNotExist();

    stores.remove(member);
    group.restart(member);
    awaitCaughtUp(member);
    assertThat(group.directory(member).resolveSibling("raft.corrupt")).isDirectory();
  }

  @Test
  void startAlwaysVerifiesTheGroupFile() {
    String member = stopFollower();

    group.restart(
        member,
        directory ->
            Files.write(list(directory.resolve("snapshots")).get(0).resolve("group"), new byte[9]));

    awaitCaughtUp(member);
    assertThat(group.directory(member).resolveSibling("raft.corrupt")).isDirectory();
  }

  private static void corruptTable(Path directory) throws IOException {
    Files.write(directory.resolveSibling("table"), new byte[] {1}, StandardOpenOption.WRITE);
  }

  @Test
  void leaderWhoseLinkedFileIsCorruptHandsOverAndNoMemberAcceptsTheFile() throws IOException {
    String away = stopFollower();
    String leader = group.leader();
    corruptTable(group.directory(leader));
    write(3 * MAX_LOG_BYTES);

    restartEmpty(away);

    awaitCaughtUp(away);
    assertThat(group.leader()).isNotEqualTo(leader);
    assertThat(log.linesWith("ERROR " + leader + " cannot send a snapshot"))
        .singleElement()
        .asString()
        .contains("table is missing or corrupt");
  }

  @Test
  void recoveryDoesNotGiveACorruptTableANewChecksum() throws IOException {
    String survivor = stopFollower();
    Path home = disk(survivor).crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)).getPath("/");
    Path snapshot = list(home.resolve("raft/snapshots")).get(0);
    Files.write(snapshot.resolve("state/table"), new byte[] {1}, StandardOpenOption.WRITE);
    Cluster cluster = Cluster.of(survivor, survivor + "=localhost:7100").withDirectory(home);

    assertThatThrownBy(() -> RaftRecovery.recover(cluster, stores.get(survivor)))
        .hasMessageEndingWith("table is missing or corrupt");
  }
}
