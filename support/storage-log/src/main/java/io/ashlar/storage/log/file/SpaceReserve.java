package io.ashlar.storage.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Disk space that a store sets aside in the file {@code RESERVE}. Deleting data needs space before
 * it frees any, so a store that has used the last byte could never shrink again.
 *
 * <p>Each store follows the same rule: it grows only while it {@linkplain #hold holds} its reserve,
 * and it {@linkplain #release releases} the reserve when work that frees space finds the disk full.
 * The file survives a restart. Thread-safe.
 */
public final class SpaceReserve {
  /** The name of the file. */
  public static final String NAME = "RESERVE";

  private static final long UNKNOWN = -1;

  private final StoreDirectory directory;

  /** Also guards the file. */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile long heldBytes = UNKNOWN;

  @GuardedBy("lock")
  private @Nullable FileStore volume;

  /** Creates the reserve of a locked directory, without touching the file. */
  public SpaceReserve(StoreDirectory directory) {
    this.directory = directory;
  }

  /**
   * Grows or shrinks the reserve to the given size. This costs nothing if the reserve already has
   * that size.
   *
   * @return false if the disk has too little space. The reserve then keeps its old size
   */
  public boolean hold(long bytes) {
    if (bytes == heldBytes) {
      return true;
    }
    lock.lock();
    try {
      heldBytes = UNKNOWN;
      resize(directory.resolve(NAME), bytes);
      return heldBytes == bytes;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void resize(Path file, long bytes) {
    try {
      boolean exists = StoreDirectory.exists(file);
      long size = exists ? Files.size(file) : 0;
      if (bytes > size && bytes - size > usableBytes()) {
        return;
      }
      if (bytes != size) {
        try (UninterruptibleChannel channel =
            exists
                ? UninterruptibleChannel.openToWrite(file)
                : UninterruptibleChannel.create(file)) {
          if (bytes < size) {
            channel.truncate(bytes);
          } else {
            channel.extend(size, bytes);
          }
        }
      }
      heldBytes = bytes;
    } catch (IOException | StorageException e) {
      // Java does not distinguish a full disk from other I/O errors. The next call tries again.
    }
  }

  /** Returns the free space of the disk, or {@link Long#MAX_VALUE} if it is unknown. */
  public long usableBytes() {
    lock.lock();
    try {
      if (volume == null) {
        volume = Files.getFileStore(directory.path());
      }
      return volume.getTotalSpace() > 0 ? volume.getUsableSpace() : Long.MAX_VALUE;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the space to the file system. Returns false if there was no reserve. */
  public boolean release() {
    lock.lock();
    try {
      heldBytes = UNKNOWN;
      return RetryingFiles.delete(directory.resolve(NAME));
    } catch (IOException e) {
      throw new StorageException("cannot delete the reserve in " + directory, e);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Gives up the reserve without freeing its space, and returns the file for the caller to rename.
   */
  public Path handOver() {
    heldBytes = UNKNOWN;
    return directory.resolve(NAME);
  }

  /** Returns whether a failure comes from the file system, so that more space may cure it. */
  public static boolean mayCure(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root instanceof IOException;
  }
}
