package io.ashlar.benchmarks.suites.testkit;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link StorageMix} like a test with a power loss at every operation: before each one, it
 * takes an image of the disk as it would be after the loss, with a random part of the unsynced
 * data.
 */
public final class CrashFilesWithImages implements Work {
  private static final long SEED = 1;

  private @Nullable CrashFileSystem last;
  private long images;

  /** Creates the work. The child calls it by name. */
  public CrashFilesWithImages() {}

  @Override
  public int operations() {
    return StorageMix.OPERATIONS;
  }

  @Override
  public long run() throws IOException {
    images = 0;
    long operations = StorageMix.on(disk());
    if (images != operations) {
      throw new IllegalStateException("images=" + images + ", must be " + operations);
    }
    return operations;
  }

  @Override
  public void check() throws IOException {
    StorageMix.check(disk());
    if (last == null) {
      throw new AssertionError("images=0, must be one at each operation");
    }
  }

  private CrashFileSystem disk() {
    CrashFileSystem disk = CrashFileSystem.create();
    SplittableRandom random = new SplittableRandom(SEED);
    disk.onOperation(operation -> {
      last = disk.crash(CrashPolicy.RANDOM_SUBSET, random);
      images++;
    });
    return disk;
  }
}
