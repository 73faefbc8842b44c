package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * The file to which a path referred at one moment. An open file accepts writes and fsyncs even
 * after it was deleted, and its path may meanwhile belong to a restored backup.
 *
 * @param key the device and inode, or null on Windows, where only the path's existence is verified
 */
record FileIdentity(Path path, @Nullable Object key) {
  /** Returns the identity of an existing file or directory. */
  static FileIdentity of(Path path) {
    try {
      return read(path);
    } catch (NoSuchFileException e) {
      throw replaced(path, e);
    } catch (IOException e) {
      throw new StorageException("cannot read the attributes of " + path, e);
    }
  }

  static FileIdentity read(Path path) throws IOException {
    return new FileIdentity(path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  /** Throws a {@link StorageException} unless the path still refers to the same file. */
  void verify() {
    if (!equals(of(path))) {
      throw replaced(path, null);
    }
  }

  private static StorageException replaced(Path path, @Nullable Throwable cause) {
    return new StorageException(
        path
            + " was deleted or moved while the store was open; close the store before you replace its files",
        cause);
  }
}
