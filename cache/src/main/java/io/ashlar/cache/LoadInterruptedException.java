package io.ashlar.cache;

/**
 * Thrown when a thread is interrupted while it waits for another thread's load. Its interrupt flag
 * is set. The load itself continues, and its result will be stored.
 */
public final class LoadInterruptedException extends CacheException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param cause the interrupt
   */
  public LoadInterruptedException(InterruptedException cause) {
    super("interrupted while waiting for another thread's load", cause);
  }
}
