package io.ashlar.cache.update;

import io.ashlar.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write that its caller waited for fails. The cause is the exception thrown by the
 * {@link StoreWriter}. It is unknown whether the store has the old or the new value, so the cache
 * has dropped the key. The message contains the key's {@code toString()}.
 */
public final class StoreWriteException extends CacheException {
  private static final long serialVersionUID = 1L;

  /** The key. Not serialized, since keys need not be serializable. */
  @SuppressWarnings("serial")
  private final transient @Nullable Object key;

  StoreWriteException(Object key, Throwable cause) {
    super("key=" + textOf(key) + ", write failed: " + textOf(cause), cause);
    this.key = key;
  }

  /**
   * Returns the key whose write failed.
   *
   * @return the key; null only if this exception was deserialized
   */
  public @Nullable Object key() {
    return key;
  }
}
