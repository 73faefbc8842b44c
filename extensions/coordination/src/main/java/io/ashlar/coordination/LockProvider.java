package io.ashlar.coordination;

import java.time.Instant;
import java.util.Optional;

/**
 * Creates distributed locks and reservations on one backend. Thread-safe.
 *
 * <p>Its threads are daemons. It never closes a client that it was given.
 */
public interface LockProvider extends AutoCloseable {
  /**
   * {@return a lock, which is not acquired yet} Creating it sends no request.
   *
   * @param name any text of 1 to 200 characters; all processes with the same name share the lock
   */
  DistributedLock lock(String name);

  /**
   * Reserves a name until a fixed time, unless it is reserved already. Failed requests are retried
   * for the {@linkplain CoordinationOptions#withTimeout timeout}.
   *
   * @param name any text of 1 to 200 characters, independent of the lock with that name. Each name
   *     keeps one small key in the backend indefinitely
   * @param end when the reservation ends
   * @return the reservation; empty only if the backend has reported another one during this call
   * @throws BackendUnavailableException if the backend is unreachable, or responds after the end
   * @throws UnknownUpdateOutcomeException if the name may have been reserved. That is undone in the
   *     background if the backend responds
   */
  Optional<Reservation> tryReserve(String name, Instant end);

  /** {@return the name in meters, threads and messages} */
  String name();

  /** {@return the statistics of everything that this object has created} */
  CoordinationStats stats();

  /** {@return a human-readable description of the backend and all open resources} */
  String describe();

  /**
   * Adds an action that runs at the end of {@link #close}, or now if this object is closed.
   *
   * @param action must not block
   */
  void onClose(Runnable action);

  /**
   * Closes everything that this object has created. Holders are notified that they have lost their
   * locks, and waiting threads get an {@link IllegalStateException}. Waits for the backend for at
   * most the {@linkplain CoordinationOptions#withTimeout timeout}. Idempotent.
   */
  @Override
  void close();
}
