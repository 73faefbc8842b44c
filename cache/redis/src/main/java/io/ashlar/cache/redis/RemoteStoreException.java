package io.ashlar.cache.redis;

import io.ashlar.cache.CacheException;

/**
 * Thrown when a request to the remote level fails: it was unreachable, too slow, or rejected the
 * request. A failed change may still have taken effect; the local copy of the key has been dropped.
 * The message contains the key's {@code toString()}.
 */
public final class RemoteStoreException extends CacheException {
  private static final long serialVersionUID = 1L;

  RemoteStoreException(Object key, Throwable cause) {
    super("key=" + textOf(key) + ", remote level failed: " + textOf(cause), cause);
  }
}
