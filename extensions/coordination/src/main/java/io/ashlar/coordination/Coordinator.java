package io.ashlar.coordination;

/** A backend with all four services: registry, configuration, locks and ids. Thread-safe. */
public interface Coordinator extends LockProvider {
  /** {@return the service registry} */
  ServiceRegistry registry();

  /**
   * Opens a configuration and waits for its values.
   *
   * @param name letters, digits and {@code . _ -}; all processes with the same name share it
   * @param options the keys to validate, and the local copy
   * @return the configuration, which keeps receiving changes until it is closed
   * @throws BackendUnavailableException if neither the backend nor a local copy can be read
   * @throws InvalidConfigException if the stored version is invalid, and neither the local copy nor
   *     the history has a valid one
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
}
