package io.ashlar.cache;

import java.time.Duration;

/**
 * Thrown when another thread's load takes longer than the caller is willing to wait. The load
 * itself continues, and its result will be stored. The message contains the key's {@code
 * toString()}.
 */
public final class LoadTimeoutException extends CacheException {
  private static final long serialVersionUID = 1L;

  /** The longest time that the caller was willing to wait. */
  private final Duration waited;

  /**
   * Creates the exception.
   *
   * @param key the key whose load the caller waited for
   * @param waited the maximum wait
   */
  public LoadTimeoutException(Object key, Duration waited) {
    super("key=" + MessageText.of(key) + ", its load took longer than " + waited, null);
    this.waited = waited;
  }

  /**
   * Returns the longest time that the caller was willing to wait.
   *
   * @return the duration given to {@link LocalCache#get(Object, CacheLoader, Duration)}
   */
  public Duration waited() {
    return waited;
  }
}
