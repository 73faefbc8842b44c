package io.ashlar.storage.lsm.background;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the retry of a flush or compaction that failed with a transient error, such as a full disk
 * or a shortage of file descriptors or memory. Retrying is safe because the failed attempt changed
 * nothing. Thread-safe.
 */
final class RetryDelay {
  private static final Logger LOG = LoggerFactory.getLogger(RetryDelay.class);

  private record FailedAttempt(StorageException error, long atNanos) {}

  private final String work;
  private final long pauseNanos;
  private final LongSupplier nanoTime;
  private final DiskReserve reserve;

  /** The attempt that began the last pause, or null if there is none or the pause was ended. */
  private volatile @Nullable FailedAttempt last;

  /**
   * Creates a pause that has not begun.
   *
   * @param work the name of the work for messages
   * @param pauseNanos the length of the pause
   * @param reserve released if the disk is full, in which case the work is retried immediately
   */
  RetryDelay(String work, long pauseNanos, LongSupplier nanoTime, DiskReserve reserve) {
    this.work = work;
    this.pauseNanos = pauseNanos;
    this.nanoTime = nanoTime;
    this.reserve = reserve;
  }

  /**
   * Begins the pause.
   *
   * @param failure the exception or error that ended the work
   * @return a description of the error
   * @throws StorageException {@code failure} itself, if retrying the work would not help
   */
  StorageException begin(Throwable failure) {
    return begin(failure, reserve.releases());
  }

  /**
   * Begins the pause, unless the disk was full and the reserve has been freed since the attempt
   * began. Another thread may have found the disk full at the same moment, and have freed it first.
   *
   * @param earlierReleases the value of {@link DiskReserve#releases} before the attempt
   */
  StorageException begin(Throwable failure, long earlierReleases) {
    StorageException error =
        failure instanceof StorageException storageFailure
            ? storageFailure
            : new StorageException("needs more memory", failure);
    Throwable cause = error.getCause();
    if (!(cause instanceof IOException || cause instanceof OutOfMemoryError)) {
      throw error;
    }
    LOG.warn("{} {}, and will be retried: {}", work, error.getMessage(), cause.getMessage());
    boolean isDiskFull = cause instanceof IOException && !(cause instanceof FileSystemException);
    boolean hasFreedReserve =
        isDiskFull && (reserve.tryFree() || reserve.releases() != earlierReleases);
    last = hasFreedReserve ? null : new FailedAttempt(error, nanoTime.getAsLong());
    return error;
  }

  /** Returns whether the work must wait. */
  boolean isActive() {
    FailedAttempt attempt = last;
    return attempt != null && nanoTime.getAsLong() - attempt.atNanos < pauseNanos;
  }

  /** Ends the pause, so that the work can begin immediately. */
  void end() {
    last = null;
  }

  /** Returns the error of the last attempt, or null if there was none or the pause was ended. */
  @Nullable StorageException lastError() {
    FailedAttempt attempt = last;
    return attempt == null ? null : attempt.error;
  }
}
