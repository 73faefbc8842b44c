package io.ashlar.cache;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a loader throws a checked exception, which is the cause. Unchecked exceptions and
 * errors are not wrapped. Each caller that requested the value gets its own exception with its own
 * stack trace.
 *
 * <p>The message describes the cause. It omits the {@linkplain #key key}, which may be a secret.
 */
public final class CacheLoadException extends CacheException {
  private static final long serialVersionUID = 1L;

  /** The key. Not serialized, since keys need not be serializable. */
  @SuppressWarnings("serial")
  private final transient @Nullable Object key;

  /**
   * Creates the exception.
   *
   * @param key the key whose load failed
   * @param cause the exception that the loader threw
   */
  public CacheLoadException(Object key, Throwable cause) {
    super("load failed: " + MessageText.of(cause), cause);
    this.key = key;
  }

  /**
   * Returns the key whose load failed, or the list of keys that a bulk loader was given.
   *
   * @return the key; null only if this exception was deserialized
   */
  public @Nullable Object key() {
    return key;
  }
}
