package io.ashlar.cache;

/** The reason why a value left the cache. */
public enum RemovalCause {
  /** A caller invalidated the entry. */
  EXPLICIT(/* evicted= */ false),

  /** The value was replaced with another one. */
  REPLACED(/* evicted= */ false),

  /**
   * The entry was evicted to keep the cache within its maximum size or weight. This includes a new
   * entry that was too heavy to be admitted.
   */
  SIZE(/* evicted= */ true),

  /** The entry expired. */
  EXPIRED(/* evicted= */ true),

  /** The key was held weakly ({@link CacheBuilder#weakKeys}) and has been garbage-collected. */
  COLLECTED(/* evicted= */ false);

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
