package io.ashlar.cache.redis;

/**
 * Receives notifications from a {@link RemoteStore} for the cache in front of it.
 *
 * <p>Implementations must be thread-safe and fast, since a store may call them in the thread that
 * reads its connection. Calls of {@link #lost} and {@link #restored} never overlap and arrive in
 * the order of the events.
 */
interface RemoteListener {

  /**
   * Reports that a key was written, was removed or has expired since it was last read.
   *
   * @param key the key; may be one that was never requested
   */
  void invalidated(byte[] key);

  /** Reports that any key may have been written or removed. */
  void invalidatedAll();

  /**
   * Reports that changes of some keys may go unnoticed from now on. Repeated calls have no effect.
   */
  void lost();

  /**
   * Reports that changes are noticed again, for all keys read from now on. Values read earlier may
   * have changed. Called before the new connection serves any read.
   */
  void restored();
}
