package io.ashlar.cache.update;

/**
 * Determines what happens when a caller changes a clean key while the cache already holds the
 * maximum number of dirty keys ({@link WriteBehindCacheBuilder#maxDirty}). In every case, dirty
 * keys are then written without waiting for their delay.
 */
public enum OverflowPolicy {
  /**
   * The caller waits until a key has been written. An interrupt ends the wait with a {@link
   * DirtyLimitException}; closing ends it with an {@link IllegalStateException}.
   */
  BLOCK,

  /** The caller gets a {@link DirtyLimitException}, and nothing changes. */
  REJECT,

  /**
   * The caller writes this one change to the store itself before its call returns. If that fails,
   * it gets a {@link StoreWriteException}, and the change is not retried. The number of dirty keys
   * can therefore exceed the limit by at most the number of writing threads.
   */
  WRITE_NOW
}
