package io.ashlar.testkit.recovery;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a store that locks a file in its directory changes its files only under that lock.
 * Thread-safe.
 */
final class LockWatch {
  private static final List<OperationKind> CHANGES =
      List.of(
          OperationKind.WRITE, OperationKind.TRUNCATE, OperationKind.DELETE, OperationKind.RENAME);

  private final String prefix;
  private volatile @Nullable String lockFile;
  private volatile @Nullable FileOperation violation;

  LockWatch(String directory) {
    prefix = directory + "/";
  }

  /** Returns the number of changes to all files so far. */
  static long changes(CrashFileSystem disk) {
    return CHANGES.stream().mapToLong(disk::operationCount).sum();
  }

  void watch(CrashFileSystem disk) {
    disk.onOperation(operation -> {
      if (!operation.path().startsWith(prefix)) {
        return;
      }
      String file = lockFile;
      if (file == null && operation.kind() == OperationKind.LOCK) {
        lockFile = operation.path();
      } else if (file != null && CHANGES.contains(operation.kind()) && !disk.isLocked(file)) {
        violation = operation; // The store could swallow an exception.
      }
    });
  }

  boolean hasSeenLock() {
    return lockFile != null;
  }

  void verify() {
    if (violation != null) {
      throw new AssertionError("the store did not hold its lock during " + violation);
    }
  }
}
