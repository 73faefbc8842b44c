package io.ashlar.storage.lsm.version;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * The file {@code CURRENT}. It has one line, with the name of the current manifest and a checksum
 * of that name. It is never modified in place. A new file is written and made durable next to it,
 * and then renamed atomically. After a crash, either the old or the new file exists.
 */
final class CurrentFile {
  /** Well above the length of any valid line. */
  private static final int MAX_FILE_BYTES = 256;

  private CurrentFile() {}

  /** Returns the number of the current manifest. */
  static long read(StoreDirectory directory) {
    byte[] bytes = ReadableFile.readAll(directory.current(), MAX_FILE_BYTES);
    String line = new String(bytes, StandardCharsets.UTF_8);
    int space = line.indexOf(' ');
    long number = space < 0 ? -1 : FileKind.MANIFEST.number(line.substring(0, space));
    if (number < 0 || !line.equals(line(number))) {
      throw new CorruptionException(
          directory.current() + " is corrupted, or of another kind of store: " + line.trim());
    }
    return number;
  }

  /** Returns whether the file, which must exist, has a name and its checksum. */
  static boolean isValid(StoreDirectory directory) {
    try {
      read(directory);
      return true;
    } catch (CorruptionException e) {
      return false;
    }
  }

  /** Creates the next file, still empty. If that fails, the current one remains valid. */
  static AppendableFile createNext(StoreDirectory directory) {
    Path next = next(directory);
    try {
      RetryingFiles.delete(next);
    } catch (IOException e) {
      throw new StorageException("cannot delete " + next, e);
    }
    return AppendableFile.create(next);
  }

  /**
   * Durably makes a manifest the current one. Its own name must already be durable.
   *
   * @param next the file from {@link #createNext}, which this method closes
   */
  static void write(StoreDirectory directory, AppendableFile next, long number) {
    byte[] line = line(number).getBytes(StandardCharsets.UTF_8);
    try (next) {
      next.append(line, 0, line.length);
      next.force();
    }
    try {
      RetryingFiles.rename(next.path(), directory.current());
    } catch (IOException e) {
      throw new StorageException("cannot replace " + directory.current(), e);
    }
    directory.force();
  }

  /** Returns the path of the next file until it is complete. A crash may leave it behind. */
  static Path next(StoreDirectory directory) {
    return directory.current().resolveSibling("CURRENT.next");
  }

  private static String line(long number) {
    String name = FileKind.MANIFEST.name(number);
    CRC32C checksum = new CRC32C();
    checksum.update(name.getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%s %08x\n", name, checksum.getValue());
  }
}
