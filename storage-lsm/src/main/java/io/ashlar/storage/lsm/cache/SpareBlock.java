package io.ashlar.storage.lsm.cache;

import org.jspecify.annotations.Nullable;

/**
 * The block that a thread has read last in order to cache one row of it. It is not in the cache, so
 * the thread's next miss can reuse its memory. Used by one thread at a time.
 */
public final class SpareBlock {
  /** An id that no block has. */
  public static final long NO_BLOCK = 0;

  /** Null before the first read, and after the block was given to the cache. */
  public @Nullable CacheEntry block;

  /** The {@linkplain CachedBlocks#id id} of the block's content, or {@link #NO_BLOCK}. */
  public long id;

  /** How many of the thread's next cache misses will cache the whole block instead of a row. */
  public int wholeBlockMisses;
}
