package io.ashlar.storage.lsm.cache;

import org.jspecify.annotations.Nullable;

/**
 * The view of the {@link BlockCache} for one open file, whose blocks are numbered from 0.
 *
 * <p>Other caches identify blocks by the number of their file. If a crash causes a number to be
 * reused, such a cache can return a block of the wrong file. Here each open file gets a range of
 * ids that is never used again. A block that is not cached takes no memory.
 *
 * @param <T> the kind of block
 */
public final class CachedBlocks<T extends CacheEntry> {
  private final BlockCache cache;
  private final long firstId;
  private final int count;

  /** Whether hits and misses count in the cache's statistics. */
  private final boolean isCounted;

  private volatile boolean closed;

  CachedBlocks(BlockCache cache, long firstId, int count, boolean isCounted) {
    this.cache = cache;
    this.firstId = firstId;
    this.count = count;
    this.isCounted = isCounted;
  }

  /** Returns a block if it is cached, and records the use. */
  public @Nullable T get(int index) {
    T block = peek(index);
    if (block != null) {
      block.use();
      if (isCounted) {
        cache.countHit();
      }
    }
    return block;
  }

  /** Returns a block if it is cached, without recording a use. */
  @SuppressWarnings("unchecked") // Only this object adds entries with its ids.
  public @Nullable T peek(int index) {
    long id = id(index);
    return (T) cache.shard(id).find(id);
  }

  /** Offers a block that was read after a cache miss. The cache may reject it. */
  public void add(int index, T block) {
    if (isCounted) {
      cache.countMiss();
    }
    block.id = id(index);
    cache.shard(block.id).add(block);
    if (closed) {
      remove(index); // The file was closed meanwhile, and the close may have missed this block.
    }
  }

  /** Removes all blocks of the file from the cache. */
  public void close() {
    closed = true;
    for (int index = 0; index < count; index++) {
      remove(index);
    }
  }

  private void remove(int index) {
    long id = id(index);
    cache.shard(id).remove(id);
  }

  /** Returns a positive number that no other block of any file in this cache ever has. */
  public long id(int index) {
    return firstId + index;
  }
}
