package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Marks a directory while a repair copies data into it. A copy that was interrupted is a valid
 * store, and without the marker it would open with only part of the data.
 */
public final class UnfinishedCopy {
  static final String MARKER = "UNFINISHED";

  private UnfinishedCopy() {}

  /**
   * Runs work that creates a store and closes it. The marker stays unless the work returns
   * normally.
   */
  public static void write(Path target, StoreKind kind, Runnable work) {
    reject(target);
    try (StoreDirectory directory = StoreDirectory.lock(target, kind, true)) {
      if (kind.isIn(target)
          || !directory.numbers(FileKind.TABLE).isEmpty()
          || !directory.numbers(FileKind.LOG).isEmpty()) {
        throw new StorageException("cannot copy into " + target + ": it holds a store", null);
      }
      AppendableFile.create(directory.resolve(MARKER)).close();
      directory.force();
    }
    work.run();
    try (StoreDirectory directory = StoreDirectory.lock(target, kind, false)) {
      RetryingFiles.delete(directory.resolve(MARKER));
      directory.force();
    } catch (IOException e) {
      throw new StorageException("cannot finish the copy in " + target, e);
    }
  }

  /** Throws a {@link StorageException} if a directory has the marker. */
  public static void reject(Path directory) {
    if (StoreDirectory.exists(directory.resolve(MARKER))) {
      throw new StorageException(
          directory
              + " holds an unfinished copy of a store; delete the directory and repeat the repair",
          null);
    }
  }
}
