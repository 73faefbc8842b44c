package io.ashlar.benchmarks.suites.testkit;

import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;

/** Runs the {@link StorageMix} on a new crash file system each time. */
public final class CrashFiles implements Work {

  /** Creates the work. The child calls it by name. */
  public CrashFiles() {}

  @Override
  public int operations() {
    return StorageMix.OPERATIONS;
  }

  @Override
  public long run() throws IOException {
    return StorageMix.on(CrashFileSystem.create());
  }

  @Override
  public void check() throws IOException {
    StorageMix.check(CrashFileSystem.create());
  }
}
