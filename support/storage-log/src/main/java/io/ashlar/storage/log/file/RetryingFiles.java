package io.ashlar.storage.log.file;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * Renames and deletes files. Windows refuses both while another program has the file open, such as
 * a virus scanner, an indexer or a backup. On Windows, a refused operation is therefore retried for
 * about five seconds. Other systems get a single attempt.
 *
 * <p>The methods block, so an event loop must use {@link Cleanup#withoutRetries}. Like the other
 * file operations of the stores, they are uninterruptible and preserve the interrupt status.
 */
public final class RetryingFiles {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private RetryingFiles() {}

  /** Renames a file or a directory atomically. An existing file of the new name is replaced. */
  public static void rename(Path from, Path to) throws IOException {
    new Cleanup().rename(from, to);
  }

  /** Deletes a file or an empty directory, and returns whether it existed. */
  public static boolean delete(Path file) throws IOException {
    return new Cleanup().delete(file);
  }

  /**
   * A series of operations that continues after a failure. Each file gets its own five seconds, but
   * once one has used them up, the remaining files get one attempt each. Otherwise a program that
   * holds a whole directory would cost five seconds for each file. Not thread-safe.
   */
  public static final class Cleanup {
    private final LongConsumer sleeper;
    private boolean mayRetry = true;

    /** Begins a cleanup. */
    public Cleanup() {
      this(RetryingFiles::sleep);
    }

    Cleanup(LongConsumer sleeper) {
      this.sleeper = sleeper;
    }

    /** Returns a cleanup that never waits. */
    public static Cleanup withoutRetries() {
      Cleanup cleanup = new Cleanup();
      cleanup.mayRetry = false;
      return cleanup;
    }

    /** See {@link RetryingFiles#rename}. */
    public void rename(Path from, Path to) throws IOException {
      retry(from, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    }

    /** See {@link RetryingFiles#delete}. */
    public boolean delete(Path file) throws IOException {
      return retry(file, () -> Files.deleteIfExists(file));
    }

    private <T> T retry(Path file, Attempt<T> attempt) throws IOException {
      long waitedNanos = 0;
      while (true) {
        try {
          return attempt.run();
        } catch (NoSuchFileException
            | FileAlreadyExistsException
            | AtomicMoveNotSupportedException e) {
          throw e;
        } catch (FileSystemException e) {
          // Java has no type for a sharing violation. A held file can also appear as denied access,
          // or as a directory that is not empty.
          mayRetry &= waitedNanos < MAX_WAIT_NANOS;
          if (!mayRetry || !StoreDirectory.isWindows(file)) {
            throw e;
          }
        }
        long backoffNanos = Math.min(MIN_BACKOFF_NANOS + waitedNanos, MAX_BACKOFF_NANOS);
        sleeper.accept(backoffNanos);
        waitedNanos += backoffNanos;
      }
    }
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private static void sleep(long nanos) {
    boolean isInterrupted = false;
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = end - System.nanoTime()) {
      isInterrupted |= Thread.interrupted(); // An interrupted thread would not park.
      LockSupport.parkNanos(left);
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
