package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Checks availability: gives a healthy cluster one fault at a time, and requires every call to
 * succeed that the fault does not exclude. Among many random faults, any call may fail.
 */
final class SingleFaults {
  static final List<String> SITUATIONS =
      List.of(
          "served while one disk hung",
          "served while one node was cut off",
          "served while one node was down",
          "served while other programs filled all disks",
          "read and deleted while all disks were full");

  static final String NO_SPACE = "a log could not grow";

  private static final int KEYS = 8;
  private static final String LARGE = "x".repeat(20_000);

  /** Time enough to notice a fault. */
  private static final Duration DETECTION = Duration.ofSeconds(3);

  private final Simulation simulation;
  private final SimulatedNodes nodes;
  private boolean areDisksFull;
  private final SeededRandom random;

  SingleFaults(Simulation simulation, SimulatedNodes nodes) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.random = simulation.random("single faults");
  }

  void run(BucketStorage storage) {
    String victim = SwarmConfiguration.any(random, nodes.members());
    List<String> others = nodes.members().stream().filter(name -> !name.equals(victim)).toList();

    nodes.hangDisk(victim);
    requireService(0, SimulatedNodes.CLIENT, victim, others.get(0));
    nodes.resumeDisks();

    Disturbance partition =
        simulation
            .network()
            .partition(
                List.of(victim),
                Stream.concat(others.stream(), Stream.of(SimulatedNodes.CLIENT)).toList());
    requireService(1, SimulatedNodes.CLIENT, others.get(0));
    partition.end();
    nodes.await("the replicas agree after a partition", nodes::haveConverged);

    simulation.node(victim).crash(CrashKind.POWER_LOSS);
    requireService(2, SimulatedNodes.CLIENT, others.get(0));
    simulation.node(victim).restart();
    nodes.await("the replicas agree after a restart", nodes::haveConverged);

    if (storage != BucketStorage.MEMORY) {
      fillAllDisks();
    }
  }

  /** Returns whether a replica may have no room for a value that it has missed. */
  boolean areDisksFull() {
    return areDisksFull;
  }

  private void requireService(int situation, String... processes) {
    simulation.runFor(DETECTION);
    for (String process : processes) {
      for (int i = 0; i < KEYS; i++) {
        String key = "available " + i;
        String value = process + situation;
        CompletableFuture<String> read =
            nodes.call(
                process,
                at ->
                    at.all()
                        .getAsync(key)
                        .thenCompose(old -> at.all().putAsync(key, value, old.context()))
                        .thenCompose(done -> at.conditional().updateAsync(key, old -> value))
                        .thenCompose(done -> at.linear().putAsync(key, value))
                        .thenCompose(done -> at.linear().getAsync(key)));
        assertThat(read)
            .as("%s has not %s", process, SITUATIONS.get(situation))
            .isCompletedWithValue(value);
      }
    }
    simulation.reached(SITUATIONS.get(situation));
  }

  private void fillAllDisks() {
    setFreeSpace(100 << 20); // little enough for a reserve file
    List<CrashFileSystem> disks =
        nodes.members().stream()
            .map(name -> (CrashFileSystem) simulation.node(name).fileSystem())
            .toList();
    disks.forEach(disk -> leaveOnlyTheReserve(disk));
    for (int i = 0; i < KEYS; i++) {
      assertThat(nodes.call(SimulatedNodes.CLIENT, at -> at.linear().putAsync("large", LARGE)))
          .isCompleted();
    }
    requireService(3, SimulatedNodes.CLIENT);
    disks.forEach(CrashFileSystem::clearFaults);

    areDisksFull = true;
    setFreeSpace(1 << 20);
    String key = "available 0";
    assertThat(nodes.call(SimulatedNodes.CLIENT, at -> at.linear().putAsync("rejected", "value")))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("full disk");
    assertThat(nodes.call(SimulatedNodes.CLIENT, at -> at.linear().getAsync(key)))
        .isCompletedWithValue(SimulatedNodes.CLIENT + 3);
    assertThat(nodes.call(SimulatedNodes.CLIENT, at -> at.linear().deleteAsync(key))).isCompleted();
    assertThat(nodes.areHealthy()).as("all nodes serve").isTrue();
    simulation.reached(SITUATIONS.get(4));

    setFreeSpace(Long.MAX_VALUE);
    areDisksFull = false;
    assertThat(nodes.call(SimulatedNodes.CLIENT, at -> at.linear().putAsync(key, "again")))
        .isCompleted();
  }

  /** Lets a log grow only after the reserve file has been deleted. */
  void leaveOnlyTheReserve(CrashFileSystem disk) {
    disk.inject(FileFault.noSpace(), write -> needsTheReserve(disk, write));
  }

  private boolean needsTheReserve(CrashFileSystem disk, FileOperation write) {
    try {
      boolean isRejected =
          write.kind() == OperationKind.WRITE
              && write.path().matches("/data/kv/\\d+\\.log")
              && Files.exists(disk.getPath("/data/kv-reserve"))
              && write.position() + write.length() > Files.size(disk.getPath(write.path()));
      if (isRejected) {
        simulation.reached(NO_SPACE);
      }
      return isRejected;
    } catch (IOException e) {
      return false; // The log has been renamed.
    }
  }

  private void setFreeSpace(long bytes) {
    nodes.members().forEach(name -> nodes.freeSpace.put(name, directory -> bytes));
    simulation.runFor(DETECTION);
  }
}
