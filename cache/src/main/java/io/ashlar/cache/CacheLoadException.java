package io.ashlar.cache;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a load fails. Each caller that requested the value gets its own exception with its
 * own stack trace. They share the cause, which is the exception that the loader threw.
 *
 * <p>The message contains the {@code toString} of the key and of the cause or, if that throws, the
 * name of the class.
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
    super("key=" + MessageText.of(key) + ", load failed: " + MessageText.of(cause), cause);
    this.key = key;
  }

  /**
   * Returns the key whose load failed.
   *
   * @return the key; null only if this exception was deserialized
   */
  public @Nullable Object key() {
    return key;
  }
}
