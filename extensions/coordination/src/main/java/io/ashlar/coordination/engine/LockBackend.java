package io.ashlar.coordination.engine;

import org.jspecify.annotations.Nullable;

/** The backend of locks. Thread-safe. */
public interface LockBackend {
  /**
   * Makes one attempt. Any state that a failed attempt leaves in the backend expires with its
   * lease.
   *
   * @param waitNanos the longest wait, from 0 to {@link Long#MAX_VALUE}
   * @return null only if a response has shown that the lock is taken; this may happen before the
   *     wait is over
   */
  @Nullable Grant acquire(String name, long waitNanos);

  /** An acquired lock, whose lease is renewed in the background. */
  interface Grant {
    /** Returns the fencing token. */
    long token();

    /** Returns whether the lease has certainly not expired. */
    boolean isValid();

    /** Adds a listener for the end of the lease. It must not block. */
    void onLost(Runnable listener);

    /** Releases the lock if this grant still has it, regardless of the caller's deadline. */
    void release();
  }
}
