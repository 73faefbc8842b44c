package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records whether the store is writable. The first error after which memory and disk may differ,
 * such as a failed fsync, makes the store read-only permanently: writes are rejected with that
 * error as their cause. Nothing is retried, because the kernel may have dropped the bytes that it
 * could not write, and would report success the next time (Rebello et al., ATC 2020). Reopening the
 * store starts from what is actually on the disk.
 */
public final class Health {
  private static final Logger LOG = LoggerFactory.getLogger(Health.class);

  private final Object name;

  /** The first error. Writes are guarded by this object. */
  private volatile @Nullable Throwable failure;

  /** Creates the health of a writable store. */
  public Health(Object name) {
    this.name = name;
  }

  /** Makes the store read-only. Only the first call has an effect. */
  public void fail(String description, Throwable cause) {
    synchronized (this) {
      if (failure != null) {
        return;
      }
      failure = cause;
    }
    LOG.error("{}: {}; the store is read-only until it is reopened", name, description, cause);
  }

  /** Returns the error that made the store read-only, or null. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** Throws an exception if the store is read-only. */
  public void requireWritable() {
    Throwable cause = failure;
    if (cause != null) {
      throw new StorageException(
          name + " is read-only because of an earlier error: " + describe(cause), cause);
    }
  }

  /**
   * Describes what failed and its root cause, such as a file that cannot be written because the
   * disk is full.
   */
  private static String describe(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return failure.getCause() == null
        ? failure.toString()
        : failure.getMessage() + ": " + root.getMessage();
  }
}
