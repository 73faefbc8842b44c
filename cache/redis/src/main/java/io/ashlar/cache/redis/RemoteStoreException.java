package io.ashlar.cache.redis;

import io.ashlar.cache.CacheException;

/**
 * Thrown when a request to the remote level fails: it was unreachable, too slow, or rejected the
 * request. A failed change may still have taken effect; the local copy of the key has been dropped.
 */
public final class RemoteStoreException extends CacheException {
  private static final long serialVersionUID = 1L;

  RemoteStoreException(Throwable cause) {
    super("remote level failed: " + textOf(cause), cause);
  }
}
