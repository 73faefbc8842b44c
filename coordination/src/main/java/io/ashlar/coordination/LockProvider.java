package io.ashlar.coordination;

/**
 * The locks of one back end. Thread-safe.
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

  /** {@return the name in meters, threads and messages} */
  String name();

  /** {@return the statistics of everything that this object has created} */
  CoordinationStats stats();

  /** {@return the back end and the state of everything that is open, for people} */
  String describe();

  /**
   * Adds an action that runs at the end of {@link #close}, or now if this object is closed.
   *
   * @param action must not block
   */
  void onClose(Runnable action);

  /**
   * Closes everything that this object has created. Holders are notified that they have lost their
   * locks, and waiting threads get an {@link IllegalStateException}. Waits for the back end for at
   * most the {@linkplain CoordinationOptions#withTimeout timeout}. Idempotent.
   */
  @Override
  void close();
}
