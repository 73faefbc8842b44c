package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.file.StoreRestore;
import io.ashlar.storage.log.file.UnfinishedCopy;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Manifest;
import io.ashlar.storage.lsm.version.ManifestState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies a store's tables into a directory that can be opened as a separate store.
 *
 * <p>Tables are immutable, so the copy uses hard links to the same files. The manifest is written
 * last, once all tables are present. Until then the directory contains no store. The log is not
 * copied, because everything in it has been flushed to tables.
 */
public final class Backup {
  private static final int PIECE = 1 << 16;

  private Backup() {}

  /**
   * Writes a backup. The caller ensures that the tables in the manifest are not deleted meanwhile.
   */
  static void write(StoreDirectory from, ManifestState manifest, Path to) {
    try (StoreDirectory target = StoreDirectory.lock(to, StoreKind.LSM, true)) {
      if (Manifest.exists(target) || hasNumberedFiles(target)) {
        throw new StorageException(
            "cannot make a backup in "
                + to
                + ": it has files of a store; choose an empty directory",
            null);
      }
      UnfinishedCopy.reject(to);
      List<Path> unrelated = target.files(); // For example, the lost+found of an empty volume.
      try {
        for (FileMetadata file : manifest.version().files()) {
          link(from.table(file.number()), target.table(file.number()));
        }
        Manifest.copy(target, manifest);
      } catch (RuntimeException | Error e) {
        clear(target, unrelated, e);
        throw e;
      }
    }
  }

  private static boolean hasNumberedFiles(StoreDirectory directory) {
    return Arrays.stream(FileKind.values()).anyMatch(kind -> !directory.numbers(kind).isEmpty());
  }

  /** Replaces a closed store by a backup. */
  public static void restore(Path backup, Path directory) {
    StoreRestore.run(backup, directory, StoreKind.LSM, () -> requireComplete(backup));
  }

  /** Compares a backup with its manifest, without reading the tables. */
  private static void requireComplete(Path backup) {
    Map<Path, Long> sizes = new HashMap<>();
    AtomicLong logNumber = new AtomicLong();
    StoreDirectory files = StoreDirectory.readOnly(backup);
    Manifest.read(
        files,
        edit -> {
          edit.removed().forEach(table -> sizes.remove(files.table(table.number())));
          edit.added()
              .forEach(
                  table -> sizes.put(files.table(table.file().number()), table.file().sizeBytes()));
          edit.logNumber().ifPresent(logNumber::set);
        });
    sizes.forEach((table, size) -> {
      if (!StoreDirectory.exists(table) || size(table) != size) {
        throw new CorruptionException(table + " is missing or incomplete; use another backup");
      }
    });
    if (logNumber.get() > 0 && !StoreDirectory.exists(files.log(logNumber.get()))) {
      throw new CorruptionException(files.log(logNumber.get()) + " is missing; use another backup");
    }
  }

  private static long size(Path table) {
    try (ReadableFile file = ReadableFile.open(table)) {
      return file.size();
    }
  }

  /** Deletes the files of the backup, so that the caller can try again. */
  private static void clear(StoreDirectory target, List<Path> unrelated, Throwable reason) {
    try {
      for (Path file : target.files()) {
        if (!unrelated.contains(file)) {
          Files.delete(file);
        }
      }
    } catch (IOException | StorageException e) {
      reason.addSuppressed(e);
    }
  }

  private static void link(Path table, Path name) {
    try {
      Files.createLink(name, table);
    } catch (IOException | UnsupportedOperationException | ProviderMismatchException e) {
      copy(table, name); // On another file system, or one without hard links.
    }
  }

  private static void copy(Path source, Path name) {
    byte[] piece = new byte[PIECE];
    try (ReadableFile original = ReadableFile.open(source);
        AppendableFile copy = AppendableFile.create(name)) {
      long size = original.size();
      for (long at = 0; at < size; at += PIECE) {
        int length = (int) Math.min(PIECE, size - at);
        original.read(at, piece, 0, length);
        copy.append(piece, 0, length);
      }
      copy.force();
    }
  }
}
