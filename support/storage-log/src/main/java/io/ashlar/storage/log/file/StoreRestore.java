package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replaces a closed store with a backup, so that a power loss leaves either the old store or the
 * restored one.
 *
 * <p>The directory may be a mount point or a link, and its parent may not be writable, so it cannot
 * be swapped with another one. All work therefore happens inside it, in three steps. The name of a
 * marker file says which step is in progress, and each step is durable before the next one begins:
 *
 * <ol>
 *   <li>{@code RESTORE.copying}: the backup's files are copied or linked, with the suffix {@code
 *       .restored}. The old store is intact.
 *   <li>{@code RESTORE.deleting}: the old store's files are deleted. The new store is complete, so
 *       the restore has taken effect.
 *   <li>{@code RESTORE.renaming}: the new files lose their suffix.
 * </ol>
 *
 * <p>The next store that locks the directory undoes an interrupted first step, and completes an
 * interrupted later one. Files that belong to no store, such as {@code lost+found}, are left alone.
 *
 * <p>The steps select files by name, and can neither skip one nor give up halfway. So before the
 * first marker is written, the backup is verified, and {@link RestoreTarget} makes sure that those
 * names belong to a store.
 */
public final class StoreRestore {
  private static final String COPYING = "RESTORE.copying";
  private static final String DELETING = "RESTORE.deleting";
  private static final String RENAMING = "RESTORE.renaming";
  private static final String SUFFIX = ".restored";
  private static final int PIECE_BYTES = 1 << 16;

  private StoreRestore() {}

  /**
   * Restores a backup.
   *
   * @param verify throws unless the backup is complete and intact. It runs before the target is
   *     touched
   * @param hasValidHeader tests whether the content of a directory shows that this kind of store
   *     has written it
   * @throws IllegalArgumentException if the target lies within the backup
   * @throws StorageException if the backup is not usable, the target is in use or holds another
   *     kind of store or files that cannot be replaced, or a file cannot be copied
   */
  public static void run(
      Path backup,
      Path target,
      StoreKind kind,
      Runnable verify,
      Predicate<StoreDirectory> hasValidHeader) {
    kind.requireNoOtherIn(backup);
    UnfinishedCopy.reject(backup);
    if (!kind.isIn(backup)) {
      throw new StorageException(backup + " is missing, or holds no finished backup", null);
    }
    try {
      requireOutside(backup, target);
      verify.run();
      kind.requireNoOtherIn(target);
      boolean hasMarker = hasTakenEffect(target) || StoreDirectory.exists(target.resolve(COPYING));
      Predicate<StoreDirectory> isStore = directory -> hasMarker || hasValidHeader.test(directory);
      if (!hasMarker && StoreDirectory.existsWithoutLockFile(target)) {
        // Locking would leave a file behind, even in a directory that is then rejected.
        RestoreTarget.requireReplaceable(StoreDirectory.readOnly(target), kind, isStore);
      }
      try (StoreDirectory from = StoreDirectory.lockToRead(backup, kind);
          StoreDirectory to = StoreDirectory.lock(target, kind, true)) {
        RestoreTarget.requireReplaceable(to, kind, isStore);
        copyOrUndo(from, to, kind);
        advance(to, COPYING, DELETING);
        finish(to, kind);
      }
    } catch (IOException e) {
      throw new StorageException("cannot restore " + backup + " to " + target, e);
    }
  }

  private static void requireOutside(Path backup, Path target) throws IOException {
    Path existing = target.toAbsolutePath();
    while (!StoreDirectory.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    if (existing.toRealPath().startsWith(backup.toRealPath())) {
      throw new IllegalArgumentException(
          "directory=" + target + ", must be outside the backup " + backup);
    }
  }

  private static void copyOrUndo(StoreDirectory from, StoreDirectory to, StoreKind kind)
      throws IOException {
    try {
      AppendableFile.create(to.resolve(COPYING)).close();
      to.force();
      for (Path file : from.files()) {
        String name = file.getFileName().toString();
        if (kind.owns(name) && FileKind.TABLE.number(name) >= 0) {
          linkOrCopy(file, to.resolve(name + SUFFIX)); // Only tables are immutable.
        } else if (kind.owns(name)) {
          copy(file, to.resolve(name + SUFFIX));
        }
      }
    } catch (IOException | RuntimeException e) {
      try {
        undo(to, kind); // The copy may have filled the disk.
      } catch (IOException | RuntimeException undoFailure) {
        e.addSuppressed(undoFailure);
      }
      throw e;
    }
  }

  private static void linkOrCopy(Path table, Path name) throws IOException {
    try {
      Files.createLink(name, table);
    } catch (IOException | UnsupportedOperationException | ProviderMismatchException e) {
      copy(table, name); // On another file system, or one without hard links.
      return;
    }
    force(name); // The backup itself may have been copied without an fsync.
  }

  private static void copy(Path source, Path name) throws IOException {
    if (Files.isDirectory(source)) {
      Files.createDirectory(name, StoreDirectory.ownerOnly(name));
      for (Path file : StoreDirectory.readOnly(source).files()) {
        copy(file, name.resolve(file.getFileName().toString()));
      }
      force(name);
      return;
    }
    byte[] piece = new byte[PIECE_BYTES];
    try (ReadableFile original = ReadableFile.open(source);
        AppendableFile copy = AppendableFile.create(name)) {
      long size = original.size();
      for (long at = 0; at < size; at += PIECE_BYTES) {
        int length = (int) Math.min(PIECE_BYTES, size - at);
        original.read(at, piece, 0, length);
        copy.append(piece, 0, length);
      }
      copy.force();
    }
  }

  /**
   * Fsyncs a file or directory. Does nothing on Windows, which can fsync neither a directory nor a
   * file that is open for reading.
   */
  private static void force(Path path) {
    if (!StoreDirectory.isWindows(path)) {
      try (UninterruptibleChannel channel = UninterruptibleChannel.openToForce(path)) {
        channel.force(true);
      }
    }
  }

  private static void advance(StoreDirectory directory, String step, String next)
      throws IOException {
    directory.force();
    RetryingFiles.rename(directory.resolve(step), directory.resolve(next));
    directory.force();
  }

  /** Undoes or completes an interrupted restore, in a directory that has just been locked. */
  static void recover(StoreDirectory directory, StoreKind kind) {
    try {
      if (hasTakenEffect(directory.path())) {
        directory.force(); // After a kill, the marker may exist only in the page cache.
        finish(directory, kind);
      } else if (StoreDirectory.exists(directory.resolve(COPYING))) {
        undo(directory, kind);
      }
    } catch (IOException e) {
      throw new StorageException("cannot finish the restore in " + directory, e);
    }
  }

  /**
   * Throws if an interrupted restore has left files of both the old and the new store. Only a store
   * that is opened for writing can finish that restore.
   */
  static void requireFinished(Path directory) {
    if (hasTakenEffect(directory)) {
      throw new StorageException(
          "a restore into "
              + directory
              + " was interrupted; open the store for writing to finish it",
          null);
    }
  }

  private static boolean hasTakenEffect(Path directory) {
    return StoreDirectory.exists(directory.resolve(DELETING))
        || StoreDirectory.exists(directory.resolve(RENAMING));
  }

  private static void finish(StoreDirectory directory, StoreKind kind) throws IOException {
    if (StoreDirectory.exists(directory.resolve(DELETING))) {
      deleteIf(directory, name -> isReplaced(name, kind));
      advance(directory, DELETING, RENAMING);
    }
    for (Path file : directory.files()) {
      String name = file.getFileName().toString();
      if (isCopy(name, kind)) {
        RetryingFiles.rename(file, directory.resolve(withoutSuffix(name)));
      }
    }
    removeMarker(directory, RENAMING);
  }

  /** Returns whether a restore deletes the file or folder with this name. */
  static boolean isReplaced(String name, StoreKind kind) {
    return kind.owns(name) || name.equals(UnfinishedCopy.MARKER);
  }

  /**
   * Returns whether a restore treats the file with this name as one of its own temporary copies.
   */
  static boolean isCopy(String name, StoreKind kind) {
    return name.endsWith(SUFFIX) && kind.owns(withoutSuffix(name));
  }

  private static String withoutSuffix(String name) {
    return name.substring(0, name.length() - SUFFIX.length());
  }

  private static void undo(StoreDirectory directory, StoreKind kind) throws IOException {
    deleteIf(directory, name -> isCopy(name, kind));
    removeMarker(directory, COPYING);
  }

  private static void removeMarker(StoreDirectory directory, String marker) throws IOException {
    directory.force();
    RetryingFiles.delete(directory.resolve(marker));
    directory.force();
  }

  private static void deleteIf(StoreDirectory directory, Predicate<String> condition)
      throws IOException {
    for (Path file : directory.files()) {
      if (condition.test(file.getFileName().toString())) {
        try (Stream<Path> tree = Files.walk(file)) {
          for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
            RetryingFiles.delete(path);
          }
        }
      }
    }
  }
}
