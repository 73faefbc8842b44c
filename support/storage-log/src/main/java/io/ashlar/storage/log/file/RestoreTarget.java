package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.function.Predicate;

/**
 * Makes sure that a restore would delete only the files of a store.
 *
 * <p>Other programs use names such as {@code log} and {@code 20270101.log} too, so a name
 * identifies a store's file only in a directory that is known to hold a store. In such a directory
 * the name alone must be enough, because the files that a restore replaces are often corrupt. The
 * directory is still rejected if the restore would delete a folder that no store creates, an
 * unknown file in the log's folder, or a text log that is named after a date.
 */
final class RestoreTarget {
  /**
   * The smallest number that can be a date, such as {@code 270101}. Segments are counted from 1, so
   * text in a file with a lower number is treated as corruption, which must not prevent a restore.
   */
  private static final long MIN_DATE_NUMBER = 100_000;

  private RestoreTarget() {}

  /**
   * Throws a {@link StorageException} that names a file which a restore must not delete.
   *
   * @param target a directory without an unfinished restore
   * @param isStore tests whether the directory is known to hold a store of this kind
   */
  static void requireReplaceable(
      StoreDirectory target, StoreKind kind, Predicate<StoreDirectory> isStore) {
    List<Path> affected =
        target.files().stream()
            .filter(file ->
                StoreRestore.isReplaced(nameOf(file), kind)
                    || StoreRestore.isCopy(nameOf(file), kind))
            .sorted()
            .toList();
    for (Path file : affected) {
      if (kind.isLogFolder(nameOf(file))) {
        requireLog(target, file);
      } else if (isFolder(file) || StoreRestore.isCopy(nameOf(file), kind) || isDailyLog(file)) {
        throw foreign(target, file);
      }
    }
    if (!affected.isEmpty() && !isStore.test(target)) {
      throw new StorageException(
          "cannot restore into %s: that would delete %s, and no valid header shows that it belongs to a store. Choose another directory or, if these are the remains of a corrupt store, empty the directory first"
              .formatted(target, affected.get(0)),
          null);
    }
  }

  private static void requireLog(StoreDirectory target, Path folder) {
    if (!isFolder(folder)) {
      throw foreign(target, folder);
    }
    for (Path file : StoreDirectory.readOnly(folder).files()) {
      if (!StoreKind.LOG.owns(nameOf(file)) || isFolder(file) || isDailyLog(file)) {
        throw foreign(target, file);
      }
    }
  }

  private static boolean isDailyLog(Path file) {
    if (FileKind.LOG.number(nameOf(file)) < MIN_DATE_NUMBER) {
      return false;
    }
    try (ReadableFile content = ReadableFile.open(file)) {
      return TextFiles.beginsWithText(content);
    }
  }

  private static StorageException foreign(StoreDirectory target, Path file) {
    return new StorageException(
        "cannot restore into %s: that would delete %s, which is not part of a store. Choose another directory, move that file away, or empty the directory"
            .formatted(target, file),
        null);
  }

  private static boolean isFolder(Path file) {
    BasicFileAttributes found = StoreDirectory.attributes(file);
    return found != null && found.isDirectory();
  }

  private static String nameOf(Path file) {
    return file.getFileName().toString();
  }
}
