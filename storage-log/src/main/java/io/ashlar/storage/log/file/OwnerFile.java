package io.ashlar.storage.log.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Names the process that has a store open, as PostgreSQL's {@code postmaster.pid} does. POSIX
 * releases a process's lock when it closes any descriptor of the lock file, so a job that merely
 * reads all files of the directory would admit a second process.
 */
final class OwnerFile implements AutoCloseable {
  static final String NAME = "OWNER";

  /** The JDK's logger, because this module has no dependencies. */
  private static final Logger LOG = System.getLogger(OwnerFile.class.getName());

  private final Path file;

  /** Claims a locked directory, unless another running process has claimed it. */
  OwnerFile(Path directory) {
    file = directory.resolve(NAME);
    if (!isShared()) {
      return;
    }
    try {
      Path real = directory.toRealPath();
      String claim = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
      Optional<ProcessHandle> owner =
          claim.matches("(?s)\\d{1,18} .*")
              ? ProcessHandle.of(Long.parseLong(claim.substring(0, claim.indexOf(' '))))
              : Optional.empty();
      ProcessHandle self = ProcessHandle.current();
      // A process that was killed, and that its parent has not reaped yet, has no command.
      if (owner
          .filter(other -> !other.equals(self) && other.info().command().isPresent())
          .map(other -> claim(other, real))
          .equals(Optional.of(claim))) {
        throw new StorageException(
            "the store in %s is open in process %s; stop that process first"
                .formatted(directory, owner.orElseThrow().pid()),
            null);
      }
      Files.writeString(file, claim(self, real));
    } catch (IOException e) {
      // A full disk must not prevent opening.
      LOG.log(Level.DEBUG, "Only the lock protects " + directory, e);
    }
  }

  /** The start time guards against a reused process id, and the path against a copied file. */
  private static String claim(ProcessHandle process, Path directory) {
    return process.pid()
        + " "
        + process.info().startInstant().orElse(null)
        + " "
        + directory
        + "\n";
  }

  /** Other processes see only the default file system. */
  private boolean isShared() {
    return file.getFileSystem().equals(FileSystems.getDefault());
  }

  @Override
  public void close() {
    try {
      if (isShared()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Other processes cannot open the store until this one ends, or " + file + " is deleted",
          e);
    }
  }
}
