package io.ashlar.storage.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a store. Every engine reaches its files through this class, which guarantees
 * three things:
 *
 * <ul>
 *   <li><b>One owner.</b> No other store in this or another process can lock the directory ({@link
 *       DirectoryLock}).
 *   <li><b>One kind.</b> A store does not start in the directory of another {@link StoreKind}.
 *   <li><b>One identity.</b> Once the directory has been moved, emptied or replaced, this class
 *       throws instead of returning a path. A running store therefore cannot corrupt a backup that
 *       was restored in its place. Callers must ask for a path each time they create, rename or
 *       delete a file.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class StoreDirectory implements AutoCloseable {
  private static final String LOCK = "LOCK";
  private static final String CURRENT = "CURRENT";

  private final Path path;

  private final boolean readOnly;
  private final boolean allowsMapping;

  /** The directory and its lock file. Empty if the directory is read-only. */
  private final List<FileIdentity> identities;

  /** Null if the directory is not locked. */
  private final @Nullable DirectoryLock lock;

  /**
   * The open directory, for {@link #force()}. It stays open, so that a shortage of file descriptors
   * cannot make an fsync fail. Null if the directory is read-only, and on Windows.
   */
  private final @Nullable UninterruptibleChannel names;

  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Ensures that only one fsync runs at a time. After a failed fsync the next one may succeed
   * although names are lost, so it must not begin before the failure is known.
   */
  private final ReentrantLock forcing = new ReentrantLock();

  /** The first failure of an fsync. */
  @GuardedBy("forcing")
  private @Nullable Throwable forceFailure;

  private StoreDirectory(Path path, @Nullable DirectoryLock lock, boolean readOnly) {
    this.path = path;
    this.lock = lock;
    this.readOnly = readOnly;
    allowsMapping = !readOnly && !isWindows(path) && FileSystemType.of(path).overwritesInPlace();
    identities =
        readOnly ? List.of() : List.of(FileIdentity.of(path), FileIdentity.of(path.resolve(LOCK)));
    names = readOnly || isWindows(path) ? null : UninterruptibleChannel.openToForce(path);
  }

  /**
   * Locks a directory for a store that writes, and ends an interrupted {@link StoreRestore}.
   *
   * @param directory the directory of an existing or new store
   * @param kind the kind of the store
   * @param create whether to create the directory, durably, if it does not exist
   * @return the locked directory
   * @throws StorageException if the directory does not exist, holds another kind of store, or a
   *     store in this or another process has locked it
   */
  public static StoreDirectory lock(Path directory, StoreKind kind, boolean create) {
    kind.requireNoOtherIn(directory);
    if (create && !exists(directory.resolve(LOCK))) {
      create(directory.toAbsolutePath());
    }
    DirectoryLock lock = DirectoryLock.acquire(directory, LOCK, false);
    StoreDirectory locked;
    try {
      locked = new StoreDirectory(directory, lock, false);
    } catch (Throwable e) {
      lock.close();
      throw e;
    }
    try {
      if (kind == StoreKind.LSM || kind == StoreKind.BTREE) {
        StoreRestore.recover(locked, kind);
      }
      return locked;
    } catch (Throwable e) {
      locked.close();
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
    StoreRestore.requireFinished(directory);
    return new StoreDirectory(directory, null, true);
  }

  /**
   * Opens a directory for a store that only reads, and keeps writers out if it has a lock file.
   * This changes no file, so it works on a read-only volume.
   */
  public static StoreDirectory lockToRead(Path directory, StoreKind kind) {
    kind.requireNoOtherIn(directory);
    StoreRestore.requireFinished(directory);
    return exists(directory.resolve(LOCK))
        ? new StoreDirectory(directory, DirectoryLock.acquire(directory, LOCK, true), true)
        : readOnly(directory);
  }

  /**
   * Returns the attributes with which every data directory is created, so that other users of the
   * machine cannot read its files. There are none on a file system without POSIX permissions.
   */
  public static FileAttribute<?>[] ownerOnly(Path directory) {
    FileAttribute<?> mode =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {mode}
        : new FileAttribute<?>[0];
  }

  /**
   * Creates a directory and its missing parents durably. If the directory exists, its parent is
   * still fsynced, because the directory's creator may not have done so.
   */
  private static void create(Path directory) {
    Path parent = directory.getParent();
    if (parent == null) {
      return;
    }
    BasicFileAttributes found = attributes(directory);
    if (found == null || !found.isDirectory()) {
      create(parent);
      try {
        Files.createDirectory(directory, ownerOnly(directory));
      } catch (IOException e) {
        if (!Files.isDirectory(directory)) {
          throw new StorageException("cannot create the directory " + directory, e);
        }
      }
    } else if (deniesAccess(parent)) {
      return; // A mount point, or a directory that an administrator has made.
    }
    if (!isWindows(parent)) {
      try (UninterruptibleChannel names = UninterruptibleChannel.openToForce(parent)) {
        names.force(true);
      }
    }
  }

  private static boolean deniesAccess(Path directory) {
    try {
      directory
          .getFileSystem()
          .provider()
          .checkAccess(directory, AccessMode.READ, AccessMode.WRITE);
      return false;
    } catch (IOException e) {
      // A read-only volume has no exception type of its own, so check again: unlike a transient
      // error, it fails the second check too.
      return e instanceof AccessDeniedException
          || (exists(directory) && !Files.isWritable(directory));
    }
  }

  /**
   * Returns whether a file exists. {@link Files#exists} also returns false after an I/O error, and
   * a store that trusted that result would start empty or skip part of its data.
   *
   * @throws StorageException if the answer is unknown
   */
  public static boolean exists(Path file) {
    return attributes(file) != null;
  }

  /**
   * Returns whether a directory exists without a lock file, which proves that no store has it open.
   */
  static boolean existsWithoutLockFile(Path directory) {
    return exists(directory) && !exists(directory.resolve(LOCK));
  }

  /** Returns null if the file does not exist. */
  static @Nullable BasicFileAttributes attributes(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException e) {
      throw new StorageException("cannot find out whether " + file + " exists", e);
    }
  }

  /** Returns the directory's path. */
  public Path path() {
    return path;
  }

  /** Returns whether the directory is read-only. */
  public boolean isReadOnly() {
    return readOnly;
  }

  /**
   * Throws a {@link StorageException} if the path no longer leads to the directory that was locked.
   */
  public void verifyIdentity() {
    identities.forEach(FileIdentity::verify);
  }

  /** Returns the path of a file, after {@linkplain #verifyIdentity verifying} the directory. */
  public Path resolve(String name) {
    verifyIdentity();
    return path.resolve(name);
  }

  /**
   * Returns whether files may be written through mapped memory.
   *
   * <p>A store into mapped memory cannot report a full disk. The JVM skips the store, and throws an
   * {@link InternalError} some time later, when the write has already been acknowledged. Allocating
   * the file in advance prevents that only if the file system overwrites in place, which btrfs, ZFS
   * and APFS never do, and XFS does not for a cloned file. Every unknown type is therefore
   * excluded, and so is an overlay, which hides the type below it.
   *
   * <p>Windows is excluded too, because it can neither truncate nor delete a mapped file, and Java
   * unmaps a file only in a garbage collection.
   */
  public boolean allowsMapping() {
    return allowsMapping;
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
    return resolve(CURRENT);
  }

  /** Returns the path of a numbered file. */
  public Path file(FileKind kind, long number) {
    return resolve(kind.name(number));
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
    verifyIdentity();
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(path)) {
      for (Path file : all) {
        if (!file.endsWith(LOCK) && !file.getFileName().toString().startsWith(OwnerSocket.PREFIX)) {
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
    if (names == null) {
      verifyIdentity(); // Without an fsync, a failure cannot have lost any names.
      return;
    }
    forcing.lock();
    try {
      if (forceFailure != null) {
        throw new StorageException(
            "an earlier fsync of " + path + " failed, so directory entries may be lost",
            forceFailure);
      }
      verifyIdentity();
      names.force(true);
    } catch (Throwable e) {
      forceFailure = forceFailure == null ? e : forceFailure;
      throw e;
    } finally {
      forcing.unlock();
    }
  }

  /** Returns whether a path belongs to a file system of Windows. */
  public static boolean isWindows(Path path) {
    return path.getFileSystem().getSeparator().equals("\\");
  }

  /** Returns whether the lock was released, so that the files may belong to another store. */
  public boolean isClosed() {
    return closed.get();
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
