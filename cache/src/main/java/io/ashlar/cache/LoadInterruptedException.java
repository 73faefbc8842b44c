package io.ashlar.cache;

/**
 * Thrown when a thread is interrupted while it waits for another thread's load. Its interrupt flag
 * is set. The load itself continues, and its result will be stored. The message contains the key's
 * {@code toString()}.
 */
public final class LoadInterruptedException extends CacheException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param key the key whose load the thread waited for
   * @param cause the interrupt
   */
  public LoadInterruptedException(Object key, InterruptedException cause) {
    super("key=" + MessageText.of(key) + ", interrupted while waiting for its load", cause);
  }
}
