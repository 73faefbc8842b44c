package io.ashlar.testkit.simulation;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.nio.file.FileSystem;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Creates the file system of each node, and determines what survives a crash.
 *
 * <p>With {@code node -> CrashFileSystem.create()} every crash is a test of recovery: the next
 * incarnation finds what a {@link CrashFileSystem} says is left. Its listeners and injected faults
 * belong to one incarnation, as do its locks; a {@link NodeProgram} that wants them sets them at
 * each start.
 *
 * <p>For any other file system, override {@link #afterCrash} to model power loss. A file system
 * that never loses data would let every durability test pass.
 */
@FunctionalInterface
public interface NodeDisk {
  /**
   * Creates the empty file system of a new node, or of one that lost its disk.
   *
   * @param node the node's name
   * @return an empty file system
   */
  FileSystem create(String node);

  /**
   * {@return the file system that the node finds after a crash that leaves its disk in place}
   *
   * <p>For a {@link CrashFileSystem}, the default implementation returns a crash image. It uses
   * {@link CrashPolicy#PROCESS_KILL} for a killed process, and one of the other policies, chosen
   * uniformly, for a power loss. Any other file system keeps all its data when a process is killed.
   *
   * @param before the file system as the dead process left it
   * @param kind {@link CrashKind#PROCESS_KILL} or {@link CrashKind#POWER_LOSS}
   * @param random the source of randomness
   * @throws UnsupportedOperationException by default for a power loss, if the file system is not a
   *     {@link CrashFileSystem}
   */
  default FileSystem afterCrash(FileSystem before, CrashKind kind, RandomGenerator random) {
    if (before instanceof CrashFileSystem disk) {
      return disk.crash(policy(kind, random), random);
    }
    if (kind != CrashKind.PROCESS_KILL) {
      throw new UnsupportedOperationException(
          "what does "
              + kind
              + " leave of a "
              + before.getClass().getName()
              + "? Give the nodes a CrashFileSystem, or override NodeDisk.afterCrash");
    }
    return before;
  }

  private static CrashPolicy policy(CrashKind kind, RandomGenerator random) {
    if (kind == CrashKind.PROCESS_KILL) {
      return CrashPolicy.PROCESS_KILL;
    }
    List<CrashPolicy> policies =
        List.of(CrashPolicy.values()).stream()
            .filter(policy -> policy != CrashPolicy.PROCESS_KILL)
            .toList();
    return policies.get(random.nextInt(policies.size()));
  }

  /**
   * Corrupts data on the disk.
   *
   * <p>By default, a {@link CrashFileSystem} {@linkplain CrashFileSystem#decay decays} by one bit,
   * and no other file system is corrupted: a planned corruption is rejected then, as {@link
   * FaultInjector#rejections} and the trace report.
   *
   * @param fileSystem the file system of a node, which may be running
   * @param random the source of randomness
   * @return whether anything was corrupted
   */
  default boolean corrupt(FileSystem fileSystem, RandomGenerator random) {
    return fileSystem instanceof CrashFileSystem disk && disk.decay(random);
  }
}
