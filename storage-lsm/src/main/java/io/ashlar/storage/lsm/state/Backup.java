package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.file.StoreRestore;
import io.ashlar.storage.log.file.UnfinishedCopy;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.lsm.table.TableCheck;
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
  private static final int COPY_BUFFER_BYTES = 1 << 16;

  private Backup() {}

  /**
   * Writes a backup. The caller ensures that the tables in the manifest are not deleted meanwhile.
   */
  static void write(StoreDirectory from, ManifestState manifest, Path to) {
    try (StoreDirectory target = StoreDirectory.lock(to, StoreKind.LSM, /* create= */ true)) {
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

  /** Replaces a closed store with a backup. */
  public static void restore(Path backup, Path directory) {
    StoreRestore.run(
        backup, directory, StoreKind.LSM, () -> verify(backup), Backup::hasValidHeader);
  }

  /** Returns whether the content of a directory shows that it holds a store, however corrupt. */
  private static boolean hasValidHeader(StoreDirectory directory) {
    return Manifest.hasValidHeader(directory)
        || directory.numbers(FileKind.TABLE).stream()
            .map(directory::table)
            .anyMatch(TableCheck::hasMagicNumber)
        || LogRecovery.hasValidHeader(directory);
  }

  private static void verify(Path backup) {
    try (StoreDirectory files = StoreDirectory.lockToRead(backup, StoreKind.LSM)) {
      verifyFiles(files);
    } catch (CorruptionException e) {
      throw new CorruptionException(
          "cannot restore %s, so use another backup: %s".formatted(backup, e.getMessage()), e);
    }
  }

  /** A restore has no options, so it cannot verify the backup by opening it as a store. */
  private static void verifyFiles(StoreDirectory files) {
    Map<Long, FileMetadata> tables = new HashMap<>();
    AtomicLong logNumber = new AtomicLong();
    AtomicLong logEnd = new AtomicLong();
    boolean endsCleanly =
        Manifest.read(
            files,
            edit -> {
              edit.removed().forEach(table -> tables.remove(table.number()));
              edit.added().forEach(table -> tables.put(table.file().number(), table.file()));
              edit.logNumber().ifPresent(logNumber::set);
              edit.logEnd().ifPresent(logEnd::set);
            });
    if (!endsCleanly) {
      throw new CorruptionException("the last edit in its MANIFEST file is corrupt or incomplete");
    }
    for (FileMetadata table : tables.values()) {
      Path file = files.table(table.number());
      if (!StoreDirectory.exists(file)) {
        throw new CorruptionException(file + " is missing");
      }
      TableCheck.verify(file, table);
    }
    Replay.verify(files, logNumber.get(), logEnd.get()); // A backup that was opened has a log.
  }

  /** Deletes the files of the backup, so that the caller can try again. */
  private static void clear(StoreDirectory target, List<Path> unrelated, Throwable reason) {
    try {
      for (Path file : target.files()) {
        if (!unrelated.contains(file)) {
          RetryingFiles.delete(file);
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
    byte[] buffer = new byte[COPY_BUFFER_BYTES];
    try (ReadableFile original = ReadableFile.open(source);
        AppendableFile copy = AppendableFile.create(name)) {
      long size = original.size();
      for (long at = 0; at < size; at += COPY_BUFFER_BYTES) {
        int length = (int) Math.min(COPY_BUFFER_BYTES, size - at);
        original.read(at, buffer, 0, length);
        copy.append(buffer, 0, length);
      }
      copy.force();
    }
  }
}
