package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a store: names its files and holds its lock.
 *
 * <p>Only one store at a time holds a directory's lock. No other code in this process may open the
 * file {@code LOCK}, not even to copy it, because closing it again would release the lock ({@link
 * DirectoryLock}). {@link #files()} therefore leaves it out.
 *
 * <p>Thread-safe.
 */
public final class StoreDirectory implements AutoCloseable {
  private static final String LOCK = "LOCK";
  private static final String CURRENT = "CURRENT";

  private final Path path;

  /** Null if the directory is read-only. */
  private final @Nullable DirectoryLock lock;

  /**
   * The open directory, for {@link #force()}. It stays open, so that a shortage of file descriptors
   * cannot make an fsync fail. Null if the directory is read-only, and on Windows.
   */
  private final @Nullable SteadyChannel names;

  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Ensures that only one fsync runs at a time. After a failed fsync the next one may succeed
   * although names are lost, so it must not begin before the failure is known.
   */
  private final ReentrantLock forcing = new ReentrantLock();

  /** The first failure of an fsync. Guarded by {@link #forcing}. */
  private @Nullable StorageException forceFailure;

  private StoreDirectory(Path path, @Nullable DirectoryLock lock, @Nullable SteadyChannel names) {
    this.path = path;
    this.lock = lock;
    this.names = names;
  }

  /**
   * Locks a directory for a store that writes.
   *
   * @param directory the directory of an existing or new store
   * @param create whether to create the directory, durably, if it does not exist
   * @return the locked directory
   * @throws StorageException if the directory does not exist, or a store in this or another process
   *     has locked it
   */
  public static StoreDirectory lock(Path directory, boolean create) {
    if (create) {
      create(directory.toAbsolutePath());
    }
    DirectoryLock lock = DirectoryLock.acquire(directory, LOCK);
    try {
      return new StoreDirectory(
          directory, lock, isWindows(directory) ? null : SteadyChannel.openToForce(directory));
    } catch (Throwable e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Opens a directory for a store that only reads. It is not locked, so the caller must ensure that
   * no other store writes to it meanwhile.
   *
   * @param directory the store's directory
   * @return the directory
   */
  public static StoreDirectory readOnly(Path directory) {
    return new StoreDirectory(directory, null, null);
  }

  private static void create(Path directory) {
    Path parent = directory.getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    create(parent);
    try {
      Files.createDirectory(directory);
    } catch (IOException e) {
      if (!Files.isDirectory(directory)) {
        throw new StorageException("cannot create the directory " + directory, e);
      }
    }
    if (!isWindows(parent)) {
      try (SteadyChannel names = SteadyChannel.openToForce(parent)) {
        names.force(true);
      }
    }
  }

  /** Returns the directory's path. */
  public Path path() {
    return path;
  }

  /** Returns whether the directory is read-only. */
  public boolean isReadOnly() {
    return lock == null;
  }

  /** Returns the path of a table. */
  public Path table(long number) {
    return file(FileKind.TABLE, number);
  }

  /** Returns the path of a log segment. */
  public Path log(long number) {
    return file(FileKind.LOG, number);
  }

  /** Returns the path of a manifest. */
  public Path manifest(long number) {
    return file(FileKind.MANIFEST, number);
  }

  /** Returns the path of the file that names the current manifest. */
  public Path current() {
    return path.resolve(CURRENT);
  }

  /** Returns the path of a numbered file. */
  public Path file(FileKind kind, long number) {
    return path.resolve(kind.name(number));
  }

  /**
   * Returns the numbers of the existing files of a kind.
   *
   * @param kind the kind
   * @return the numbers, ascending
   */
  public List<Long> numbers(FileKind kind) {
    List<Long> numbers = new ArrayList<>();
    for (Path file : files()) {
      long number = kind.number(file.getFileName().toString());
      if (number >= 0) {
        numbers.add(number);
      }
    }
    numbers.sort(null);
    return numbers;
  }

  /** Returns all files in the directory except the lock and owner files, in no particular order. */
  public List<Path> files() {
    requireOpen();
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(path)) {
      for (Path file : all) {
        if (!file.endsWith(LOCK) && !file.endsWith(OwnerFile.NAME)) {
          files.add(file);
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot list " + path, e);
    }
    return files;
  }

  /**
   * Makes the creation, renaming and deletion of files durable. Does nothing on Windows, which has
   * no such operation, and in a read-only directory.
   *
   * @throws StorageException if the names may not be durable. The call must not be repeated then
   */
  public void force() {
    requireOpen();
    forcing.lock();
    try {
      if (forceFailure != null) {
        throw new StorageException("names in " + path + " may be lost already", forceFailure);
      }
      if (names != null) {
        names.force(true);
      }
    } catch (StorageException e) {
      forceFailure = forceFailure == null ? e : forceFailure;
      throw e;
    } finally {
      forcing.unlock();
    }
  }

  static boolean isWindows(Path path) {
    return path.getFileSystem().getSeparator().equals("\\");
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the store in " + path + " is closed");
    }
  }

  /** Releases the lock, if there is one. Idempotent. */
  @Override
  public void close() {
    if (!closed.getAndSet(true) && lock != null) {
      try {
        if (names != null) {
          names.close();
        }
      } finally {
        lock.close();
      }
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
