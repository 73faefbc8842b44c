package io.ashlar.raft.simulation;

import io.ashlar.raft.GroupMember;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Changes the members of a simulated group and damages their directories, while the other faults
 * continue. One step begins when the last one has healed, so a majority keeps its disks.
 */
final class Maintenance {
  private static final long PAUSE_MILLIS = 250;
  private static final long MIN_LINK_BYTES_PER_SECOND = 64 << 10;

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final Audit audit;
  private final SeededRandom random;
  private final int spare;

  /** Each is repeated until it returns true. */
  private final Deque<BooleanSupplier> steps = new ArrayDeque<>();

  /** The member of the present step. */
  private int victim;

  private Map<String, byte[]> copy = Map.of();
  private int waited;
  private boolean hasSnapshot;

  Maintenance(Simulation simulation, SimulatedCluster cluster) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.audit = cluster.audit();
    this.random = simulation.random("maintenance");
    this.spare = cluster.size();
  }

  private enum Mishap {
    TWIN_AND_SLOW_DISK,
    CORRUPT_SNAPSHOT,
    PARTLY_DELETED_DIRECTORY,
    ROLLBACK,
    SWAP,
    SLOW_DISK
  }

  /** Plans a lost disk, a snapshot, a membership change, and one further mishap. */
  void start() {
    Mishap mishap = Choices.sample(random, Mishap.class);
    if (mishap == Mishap.TWIN_AND_SLOW_DISK) {
      planTwin();
    }
    List<Runnable> plans =
        new ArrayList<>(
            List.of(
                this::planChange, () -> planCorruption("a disk was lost", SnapshotStore::delete)));
    plans.add(
        switch (mishap) {
          case CORRUPT_SNAPSHOT -> () -> planCorruption("a snapshot was corrupted", this::flipBit);
          case PARTLY_DELETED_DIRECTORY ->
              () -> planCorruption("a directory was partly deleted", this::deletePart);
          case ROLLBACK -> this::planRollback;
          case SWAP -> this::planSwap;
          case TWIN_AND_SLOW_DISK, SLOW_DISK -> this::planSlowDisk;
        });
    plans.add(() -> steps.add(this::snapshot));
    if (random.nextInt(3) == 0) {
      plans.add(this::planSlowLink);
    }
    while (!plans.isEmpty()) {
      plans.remove(random.nextInt(plans.size())).run();
    }
    steps.add(this::isHealthy);
    simulation
        .executor()
        .scheduleAtFixedRate(this::step, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void step() {
    if (!steps.isEmpty() && steps.element().getAsBoolean()) {
      steps.remove();
    }
  }

  boolean isDone() {
    return steps.isEmpty();
  }

  /** Returns whether all real members are voters with their present disks. */
  private boolean isHealthy() {
    return audit.haveJoined()
        && audit.membership().members().stream()
            .filter(member -> !member.name().equals(Administrator.ABSENT))
            .allMatch(member -> {
              int number = cluster.numberOf(member.name());
              return member.status() == Member.Status.VOTER
                  && member.id() == audit.id(number)
                  && !cluster.member(number).hasPendingChange();
            });
  }

  private int anyVoter() {
    List<String> voters = cluster.voters();
    return cluster.numberOf(voters.get(random.nextInt(voters.size())));
  }

  private void then(Runnable action) {
    steps.add(() -> {
      action.run();
      return true;
    });
  }

  private void chooseVictim() {
    steps.add(() -> isHealthy() && random.nextInt(12) == 0);
    then(() -> victim = anyVoter());
  }

  private void pause() {
    then(() -> waited = 0);
    steps.add(() -> ++waited > 16);
  }

  private void restart(int number, MemberProcess.DirectoryChange change) {
    cluster.node(number).crash(CrashKind.PROCESS_KILL);
    cluster.member(number).changeDirectory(root -> change.apply(root.resolve("raft")));
    cluster.node(number).restart();
  }

  private void planCorruption(String situation, MemberProcess.DirectoryChange change) {
    chooseVictim();
    then(() -> {
      simulation.reached(situation);
      audit.forgetDisk(victim);
      restart(victim, change);
    });
  }

  private void flipBit(Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : read(directory).entrySet()) {
      if (file.getKey().endsWith("/group") && file.getValue().length > 0) {
        file.getValue()[random.nextInt(file.getValue().length)] ^= 8;
        Files.write(directory.resolve(file.getKey()), file.getValue());
      }
    }
  }

  private void deletePart(Path directory) throws IOException {
    SnapshotStore.delete(directory.resolve(random.nextBoolean() ? "snapshots" : "OLDEST"));
  }

  private static Map<String, byte[]> read(Path directory) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    if (Files.exists(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          files.put(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
      }
    }
    return files;
  }

  private void writeCopy(Path directory) throws IOException {
    SnapshotStore.delete(directory);
    for (Map.Entry<String, byte[]> file : copy.entrySet()) {
      Files.createDirectories(directory.resolve(file.getKey()).getParent());
      Files.write(directory.resolve(file.getKey()), file.getValue());
    }
  }

  private void planCopy() {
    chooseVictim();
    then(() -> restart(victim, directory -> copy = read(directory)));
    steps.add(this::isHealthy);
  }

  /** The copy returns after all members have seen a later start. Otherwise none could detect it. */
  private void planRollback() {
    planCopy();
    steps.add(() -> {
      RaftNode raft = cluster.member(victim).raft();
      return raft != null
          && raft.members().size() == cluster.voters().size()
          && raft.members().stream().allMatch(GroupMember::isConnected);
    });
    then(() -> {
      audit.forgetDisk(victim);
      waited =
          audit.membership().members().stream()
              .filter(member -> cluster.numberOf(member.name()) == victim)
              .mapToInt(Member::id)
              .sum();
      restart(victim, this::writeCopy);
    });
    steps.add(() -> audit.id(victim) != waited);
  }

  private void planSwap() {
    planCopy();
    then(() -> {
      List<String> others = new ArrayList<>(cluster.voters());
      others.remove(cluster.names().get(victim - 1));
      simulation.reached("a member got the directory of another one");
      int other = cluster.numberOf(others.get(0));
      audit.forgetDisk(other);
      restart(other, this::writeCopy);
    });
  }

  /** The spare machine runs under the name of a member for a while. */
  private void planTwin() {
    chooseVictim();
    then(() -> {
      simulation.reached("a twin was started");
      cluster.member(spare).setAlias(cluster.names().get(victim - 1));
      restart(spare, SnapshotStore::delete);
    });
    pause();
    then(() -> {
      cluster.member(spare).setAlias(null);
      restart(spare, SnapshotStore::delete);
    });
    pause();
  }

  private void planSlowDisk() {
    chooseVictim();
    then(() -> cluster.member(victim).setDiskDelay(400));
    pause();
    then(() -> cluster.member(victim).setDiskDelay(0));
  }

  /** A member loses its disk, and must vote again before its link becomes fast. */
  private void planSlowLink() {
    planCorruption("a member returned over a slow link", SnapshotStore::delete);
    then(() -> cluster.limitLinksTo(victim, MIN_LINK_BYTES_PER_SECOND << random.nextInt(4)));
    steps.add(this::isHealthy);
    then(() -> cluster.limitLinksTo(victim, 0));
  }

  private boolean snapshot() {
    if (audit.haveJoined() && !hasSnapshot) {
      cluster.inMember(
          anyVoter(),
          raft -> {
            raft.snapshotAsync().thenRun(() -> hasSnapshot = true);
          });
    }
    return hasSnapshot;
  }

  private void planChange() {
    String name = cluster.names().get(spare - 1);
    chooseVictim();
    if (random.nextBoolean()) {
      request(
          () -> MembershipChange.replace(nameOf(victim), ClusterPlan.member(name)),
          () -> cluster.voters().contains(name));
    } else {
      request(
          () -> MembershipChange.add(ClusterPlan.member(name)),
          () -> cluster.voters().contains(name));
      request(() -> MembershipChange.transferLeadership(nameOf(victim)), () -> true);
      request(
          () -> MembershipChange.remove(nameOf(victim)),
          () -> !cluster.voters().contains(nameOf(victim)));
    }
    then(() -> simulation.reached("the membership was changed"));
  }

  private String nameOf(int number) {
    return cluster.names().get(number - 1);
  }

  /** Repeats a request every two seconds, because its caller may crash. */
  private void request(Supplier<MembershipChange> change, BooleanSupplier isDone) {
    then(() -> waited = 0);
    steps.add(() -> {
      if (waited++ % 8 == 0) {
        cluster.inMember(
            anyVoter(),
            raft -> {
              Deadline.after(Duration.ofSeconds(1), simulation.ticker())
                  .call(() -> List.of(raft.client().changeAsync(change.get())));
            });
      }
      return isDone.getAsBoolean();
    });
  }
}
