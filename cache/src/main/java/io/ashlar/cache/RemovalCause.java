package io.ashlar.cache;

/** The reason why a value left the cache. */
public enum RemovalCause {
  /** A caller invalidated the entry. */
  EXPLICIT(false),

  /** The value was replaced by another one. */
  REPLACED(false),

  /**
   * The cache was full: the policy chose the entry, it was heavier than the maximum, or too many
   * keys had the same hash.
   */
  SIZE(true),

  /** The entry expired. */
  EXPIRED(true),

  /** The key was held weakly ({@link CacheBuilder#weakKeys}) and has been garbage-collected. */
  COLLECTED(false);

  private final boolean evicted;

  RemovalCause(boolean evicted) {
    this.evicted = evicted;
  }

  /**
   * {@return whether the cache itself removed the entry, rather than a caller or the garbage
   * collector}
   */
  public boolean wasEvicted() {
    return evicted;
  }
}
