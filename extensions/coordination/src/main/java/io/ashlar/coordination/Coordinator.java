package io.ashlar.coordination;

/**
 * The registry, configuration, locks and ids of one backend. Thread-safe.
 *
 * <p>Its threads are daemons. It never closes a client that it was given.
 */
public interface Coordinator extends AutoCloseable {
  /** {@return the service registry} */
  ServiceRegistry registry();

  /**
   * Opens a configuration and waits for its values.
   *
   * @param name letters, digits and {@code . _ -}; all processes with the same name share it
   * @param options the keys to validate
   * @return the configuration, which keeps receiving changes until it is closed
   * @throws BackendUnavailableException if the backend cannot be reached
   * @throws InvalidConfigException if the stored version is invalid
   */
  ConfigStore config(String name, ConfigOptions options);

  /**
   * Leases a worker number.
   *
   * @param name letters, digits and {@code . _ -}; ids are unique among generators of one name
   * @param options the epoch and the range of worker numbers
   * @return a generator, which all threads of a process should share
   * @throws IdUnavailableException if all worker numbers are leased
   * @throws BackendUnavailableException if the backend cannot be reached
   * @throws IllegalArgumentException if this name was used with another epoch
   */
  IdGenerator ids(String name, IdOptions options);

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
