package io.ashlar.coordination;

/**
 * A source of {@linkplain SnowflakeId Snowflake ids} with a leased worker number. Thread-safe.
 *
 * <p>Ids are positive, unique among all generators of a name, and increase within a generator.
 * Uniqueness does not depend on clocks. It does depend on the backend keeping its data.
 */
public interface IdGenerator extends AutoCloseable {
  /**
   * {@return a new id} Contacts the backend only if the lease has run out. After 4,096 ids in one
   * millisecond, it waits for the next millisecond.
   *
   * @throws IdUnavailableException if the clock is behind by more than {@link IdOptions#maxWait},
   *     or no worker number is free
   * @throws BackendUnavailableException if the lease has run out and cannot be renewed
   * @throws IllegalStateException if this generator is closed
   */
  long next();

  /** Frees the worker number. Idempotent. */
  @Override
  void close();
}
