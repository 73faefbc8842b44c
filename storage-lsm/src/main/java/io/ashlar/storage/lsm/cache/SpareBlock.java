package io.ashlar.storage.lsm.cache;

import org.jspecify.annotations.Nullable;

/**
 * The block that a thread has read last in order to cache one row of it. It is not in the cache, so
 * the thread's next miss can reuse its memory. Used by one thread at a time.
 */
public final class SpareBlock {
  /** Null before the first read, and after the block was given to the cache. */
  public @Nullable CacheEntry block;

  /** The {@linkplain CachedBlocks#id id} of the block's content, or 0. */
  public long id;

  /** The number of further misses of the thread that cache whole blocks. */
  public int wholeBlockMisses;
}
