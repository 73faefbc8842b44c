package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.client.Backup;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.engine.Restoration;
import io.ashlar.raft.generated.GeneratedGroup.Host;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.Request;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The {@link Troubles} that back up a group, and that found it again. */
final class Backups {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final Troubles troubles;
  private final GeneratedGroup group;
  private final Callers callers;
  private final SeededRandom random;
  private final Simulation simulation;
  private final Ledger ledger;
  private Path backup;
  private int backupLines;

  Backups(Troubles troubles, GeneratedGroup group, Callers callers, SeededRandom random) {
    this.troubles = troubles;
    this.group = group;
    this.callers = callers;
    this.random = random;
    simulation = group.simulation;
    ledger = group.ledger;
  }

  void backUpStaleMember() throws IOException {
    Process member = troubles.any(troubles.followers());
    troubles.snapshot(member);
    troubles.isolate(false, member);
    troubles.sendBurst(troubles.leader(), 3);
    group.run(50);
    simulation.executor().schedule(troubles::heal, 500, TimeUnit.MILLISECONDS);
    backUp(member);
    group.run(500);
  }

  void backUpDuringSnapshot() throws IOException {
    Process member = troubles.anyMember();
    member.thread("snapshots").delayMillis = 200;
    member.raft.snapshotAsync();
    group.run(210 + random.nextInt(100));
    troubles.ended(callers.propose(troubles.leader(), 1, 0));
    backUp(member);
  }

  /** The download may continue at another member, or after a newer snapshot. */
  private void backUp(Process first) throws IOException {
    int before = ledger.size();
    CrashFileSystem disk = CrashFileSystem.create();
    Process later = random.nextBoolean() ? first : troubles.any(group.running());
    int[] pieces = {0};
    ledger.setLargeSnapshots(random.nextBoolean());
    long index =
        Backup.write(
            request -> {
              Process member = pieces[0]++ == 0 ? first : later;
              if (pieces[0] == 2 && random.nextBoolean()) {
                troubles.snapshot(member);
              }
              Caller caller = Caller.of(member.raft.client());
              return troubles.succeeded(
                  () -> caller.call(Request.Kind.BACKUP, request, caller.adminNanos()));
            },
            disk.getPath("/backup"));
    ledger.setLargeSnapshots(false);
    simulation.reached(pieces[0] > 1 ? "a backup in several pieces" : "a backup in one piece");
    backup = disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/backup");

    CrashFileSystem target = CrashFileSystem.create();
    Cluster founder = Cluster.of("a", GeneratedGroup.ADDRESSES).withDirectory(target.getPath("/"));
    byte[] bytes = Files.readAllBytes(backup);
    Path cut =
        Files.write(disk.getPath("/cut"), Arrays.copyOf(bytes, random.nextInt(bytes.length)));
    assertThatThrownBy(() -> RaftRecovery.restore(cut, founder))
        .isInstanceOf(CorruptionException.class);
    assertThat(target.getPath("/")).as("the directory after a failed restore").isEmptyDirectory();
    RaftRecovery.restore(backup, founder);
    backupLines = linesIn(target.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/"));
    assertThat(backupLines)
        .as("the commands in a backup")
        .isGreaterThanOrEqualTo(before)
        .isEqualTo(ledger.sizeAt(index));
    if (pieces[0] > 1) {
      troubles.settle();
      group
          .running()
          .forEach(troubles::snapshot); // Large ones would slow down the rest of the run.
    }
  }

  /**
   * Emptied members neither elect a leader nor found a second group. The survivor recovers the
   * group, and then an older backup replaces it.
   */
  void loseMajority() {
    Process survivor = troubles.anyMember();
    int lines = troubles.succeeded(() -> callers.read(survivor));
    emptyAllBut(survivor.host);
    survivor.host.crash();
    group.voters.stream()
        .filter(name -> !name.equals(survivor.host.name))
        .forEach(name -> group.host(name).node().restart());
    troubles.pause(6);
    survivor.host.node().restart();
    group.run(4 * group.options.electionTimeout().toMillis());
    assertThat(group.leader()).as("a leader without a majority of the disks").isEmpty();

    Host founder = survivor.host;
    refound(founder, tool -> recover(survivor.host, tool));
    assertThat(troubles.succeeded(() -> callers.read(troubles.leader())))
        .isGreaterThanOrEqualTo(lines);
    simulation.reached("a survivor recovered the group");

    group.run(2_000); // Epochs count seconds.
    founder = troubles.anyMember().host;
    founder.wipe();
    refound(
        founder,
        tool -> {
          ledger.truncate(backupLines);
          tool.restore(backup);
        });
    simulation.reached("a backup replaced the group");
  }

  /** Also repeats the recovery as it would be after a kill at each of its renames. */
  private void recover(Host survivor, Restoration tool) {
    Supplier<StateMachine> machines =
        () -> ledger.machine(survivor.version, Ledger.State.EMPTY).forMember();
    CrashFileSystem disk = survivor.disk();
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.RENAME && !survivor.node().isUp()) {
        images.add(disk.crash(CrashPolicy.PROCESS_KILL, random));
      }
    });
    tool.recover(machines.get());
    images.add(disk.crash(CrashPolicy.LOSE_UNSYNCED, random));
    for (CrashFileSystem image : images) {
      Path directory = image.getPath(survivor.directory().toString());
      if (image != images.get(images.size() - 1)) {
        RaftRecovery.recover(survivor.cluster().withDirectory(directory), machines.get());
      }
      assertThat(linesIn(directory)).as("the recovered commands").isEqualTo(ledger.size());
    }
  }

  /** Returns the size of the state in a restored directory. */
  private int linesIn(Path directory) {
    try (MemberStorage log = MemberStorage.open(directory.resolve("raft"), 1 << 14)) {
      SnapshotStore store = new SnapshotStore(directory.resolve("raft/snapshots"));
      return ledger.read(store.open(log.stored().snapshotIndex()).state()).lines();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void emptyAllBut(Host kept) {
    group.voters.stream().map(group::host).filter(host -> host != kept).forEach(Host::wipe);
  }

  private void refound(Host founder, Consumer<Restoration> action) {
    simulation.nodes().forEach(node -> node.crash(CrashKind.PROCESS_KILL));
    emptyAllBut(founder);
    group.voters.stream()
        .filter(name -> !name.equals(founder.name))
        .forEach(name -> group.host(name).stored = Ledger.State.EMPTY);
    group.tokenFloor = group.newestToken();
    action.accept(
        new Restoration(
            founder.cluster().withDirectory(founder.directory()),
            () -> START.plus(simulation.elapsed())));
    troubles.settle();
  }
}
