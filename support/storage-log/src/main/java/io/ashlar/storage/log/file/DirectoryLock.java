package io.ashlar.storage.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Locks a directory, so that no other store in this or another process can open it.
 *
 * <p>A {@link java.nio.channels.FileLock} alone is not enough. POSIX grants the lock to the
 * process, and releases it when the process closes <em>any</em> descriptor of the file, while
 * {@code isValid()} still returns true. A second store in this process must therefore be rejected
 * before it opens the lock file, by checking {@link #HELD}. That check misses a store that was
 * loaded by another class loader, or that reaches the directory through another mount. The JDK
 * rejects such a store, but only after it has opened the file. Its channel is therefore kept open
 * permanently, in {@link #KEPT}.
 *
 * <p>The application can also release the lock by accident, for example by reading the lock file in
 * a backup job. The {@link OwnerSocket} then still keeps other processes out.
 *
 * <p>No caller's thread performs I/O on the channel, because an interrupt would close it.
 */
final class DirectoryLock implements AutoCloseable {
  /**
   * The real paths of the directories locked by this process, by file system. Stores that are never
   * closed must not keep a file system alive, such as one in memory for a test.
   */
  @GuardedBy("itself")
  private static final Map<FileSystem, Set<String>> HELD = new WeakHashMap<>();

  /**
   * Channels that must stay open, because closing them would release a lock held elsewhere in this
   * process.
   */
  private static final Queue<FileChannel> KEPT = new ConcurrentLinkedQueue<>();

  private final Path directory;
  private final FileChannel channel;
  private final @Nullable OwnerSocket owner;

  private DirectoryLock(Path directory, FileChannel channel, boolean shared) {
    this.directory = directory;
    this.channel = channel;
    try {
      if (OwnerSocket.isClaimed(directory)) {
        throw inUse(directory, "another process");
      }
      owner = shared ? null : OwnerSocket.claim(directory);
    } catch (Throwable e) {
      unlock(channel, directory);
      throw e;
    }
  }

  /**
   * Locks an existing directory, using a file in it. A shared lock changes no file, and admits
   * other processes that only read.
   */
  static DirectoryLock acquire(Path directory, String file, boolean shared) {
    Path real = realPath(directory);
    if (!tryRegister(real)) {
      throw inUse(directory, "this process");
    }
    try {
      return new DirectoryLock(real, lock(directory, real.resolve(file), shared), shared);
    } catch (Throwable e) {
      unregister(real);
      throw e;
    }
  }

  private static boolean tryRegister(Path real) {
    synchronized (HELD) {
      return HELD.computeIfAbsent(real.getFileSystem(), none -> new HashSet<>())
          .add(real.toString());
    }
  }

  private static void unregister(Path real) {
    synchronized (HELD) {
      Set<String> held = HELD.get(real.getFileSystem());
      if (held != null) {
        held.remove(real.toString());
      }
    }
  }

  private static Path realPath(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException e) {
      throw new StorageException("cannot open the directory " + directory, e);
    }
  }

  private static StorageException inUse(Path directory, String where) {
    return new StorageException("the store in " + directory + " is open in " + where, null);
  }

  private static FileChannel lock(Path directory, Path file, boolean shared) {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        FileChannel channel =
            shared
                ? FileChannel.open(file, StandardOpenOption.READ)
                : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
          if (channel.tryLock(0, Long.MAX_VALUE, shared) != null) {
            return channel;
          }
          channel.close();
          throw inUse(directory, "another process");
        } catch (OverlappingFileLockException e) {
          KEPT.add(channel);
          throw inUse(directory, "this process");
        } catch (ClosedChannelException e) {
          // Interrupted: the channel is closed and the lock was not acquired.
          interrupted |= Thread.interrupted();
        } catch (IOException | Error e) {
          channel.close();
          throw e;
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot lock " + file, e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Releases the lock. Must be called once. */
  @Override
  public void close() {
    try {
      if (owner != null) {
        // Close the socket before unlocking, or this could delete the socket of the next owner.
        owner.close();
      }
      unlock(channel, directory);
    } finally {
      unregister(directory);
    }
  }

  private static void unlock(FileChannel channel, Path directory) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new StorageException("cannot unlock " + directory, e);
    }
  }
}
