package io.ashlar.coordination;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.Optional;

/**
 * A mutual exclusion lock across processes. The holder keeps it for as long as its lease is
 * renewed, which happens in the background.
 *
 * <p>A holder that is suspended beyond its lease loses the lock, and continues without knowing it.
 * No lock can prevent that. To keep such a holder from writing, pass the {@linkplain Hold#token
 * fencing token} to the resource, which rejects tokens below the greatest one that it has seen.
 *
 * <p>Threads that want the same lock of one coordinator queue in the process and share their
 * requests. The time in that queue counts toward their wait.
 *
 * <p>Thread-safe. Not reentrant. A hold belongs to no thread, so any thread may close it.
 */
public interface DistributedLock {
  /**
   * Waits for the lock, indefinitely or until the current {@link Deadline}.
   *
   * @return the hold, which must be closed
   * @throws BackendUnavailableException if the backend is unreachable for the {@linkplain
   *     CoordinationOptions#withTimeout timeout}
   * @throws DeadlineExceededException if the deadline passes
   * @throws IllegalStateException if this thread has acquired the lock and it is still held. If
   *     another thread will close that hold, use {@link #tryAcquire(Duration)}
   */
  Hold acquire();

  /**
   * Waits for the lock for a limited time. After that time, the backend has a grace period in which
   * to respond: a tenth of the {@linkplain CoordinationOptions#withTimeout timeout}, by default one
   * second.
   *
   * @param maxWait zero for a single attempt; a shorter {@link Deadline} ends the wait with a
   *     {@link DeadlineExceededException}
   * @return the hold, which must be closed; empty only if the backend has reported another holder
   *     during this call
   * @throws BackendUnavailableException if the lock was not acquired and a request has failed, so
   *     that it is unknown whether there is another holder
   */
  Optional<Hold> tryAcquire(Duration maxWait);

  /** {@return the hold if the lock is free, which must be closed} */
  default Optional<Hold> tryAcquire() {
    return tryAcquire(Duration.ZERO);
  }

  /** One acquisition of the lock. Closing it releases the lock. Thread-safe. */
  interface Hold extends AutoCloseable {
    /** {@return the fencing token, greater than those of all earlier holds of this lock} */
    long token();

    /**
     * {@return whether the lease is still valid} Once false, it stays false. The lease can expire
     * between this check and the use of a resource, so the check does not replace the fencing
     * token.
     */
    boolean isHeld();

    /**
     * Adds a listener for the loss of the lock. The holder notices a lost connection at the end of
     * its lease, before the backend grants the lock again.
     *
     * @param listener is called once in another thread, even if the lock has already been lost
     * @return this hold
     */
    Hold onLost(Runnable listener);

    /**
     * Releases the lock and waits for the acknowledgement, even in an interrupted thread. If that
     * fails, it logs a warning and retries in the background. Idempotent.
     */
    @Override
    void close();
  }
}
