package io.ashlar.storage.lsm.cache;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A part of a table that the {@link BlockCache} can hold: a data block, a row, an index partition
 * or a filter page. The entry carries its own links, so the cache needs no other object for it.
 */
public abstract class CacheEntry {
  /**
   * The cap on the use count, which limits how often an entry escapes eviction without a new use.
   */
  private static final int MAX_USES = 3;

  /**
   * The key in the cache: see {@link CachedBlocks} and {@link CachedRows}. Set before the entry is
   * shared.
   */
  long id;

  /** The next entry of the same hash bucket. Written by the cache's shard under its lock. */
  volatile @Nullable CacheEntry nextInBucket;

  /** The entry's queue and its neighbors there. Guarded by the cache's shard. */
  @Nullable BlockQueue queue;

  @Nullable CacheEntry older;
  @Nullable CacheEntry newer;

  /** The number of recent uses. Readers update it without synchronization, as it is only a hint. */
  private int uses;

  /** {@return the memory that the entry takes, including its share of the cache's hash table} */
  public abstract int memoryBytes();

  /** Returns whether no reader will ask for the entry again. */
  boolean isObsolete() {
    return false;
  }

  final BlockQueue queue() {
    return Objects.requireNonNull(queue);
  }

  /** Records a use. Entries in steady use are not written to, so their cache lines stay shared. */
  final void use() {
    if (uses < MAX_USES) {
      uses++;
    }
  }

  /** Removes one recorded use. Returns false if there is none. */
  final boolean takeUse() {
    if (uses == 0) {
      return false;
    }
    uses--;
    return true;
  }
}
