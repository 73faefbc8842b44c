package io.ashlar.storage.lsm.cache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * A cache of decompressed data blocks, single entries of them (rows), index partitions and filter
 * pages, up to a size limit that is never exceeded. Any number of stores and threads may share one.
 *
 * <p>A hit takes no lock and allocates nothing. Misses are distributed over shards. The limit
 * applies to the memory that blocks use, not to their size in the file. A block that is evicted
 * while it is being read stays in memory until its last reader releases it: at most one block for
 * each cursor and lookup.
 */
public final class BlockCache {
  private static final int MAX_SHARDS = 16;

  /** A block must fit into a shard, so small caches have few shards. */
  private static final long MIN_SHARD_BYTES = 4 << 20;

  /**
   * The rows of closed tables are removed only once they may take an eighth of the used memory,
   * because removing them requires a sweep of the whole cache.
   */
  private static final int MAX_OBSOLETE_DIVISOR = 8;

  final ObjectPool<SpareBlock> spares = new ObjectPool<>();

  private final CacheShard[] shards;
  private final AtomicLong nextId = new AtomicLong(1);
  private final AtomicLong obsoleteBytes = new AtomicLong();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * Creates an empty cache.
   *
   * @param capacityBytes the maximum memory for blocks. 0 disables caching
   */
  public BlockCache(long capacityBytes) {
    check(capacityBytes);
    long wanted = Math.min(MAX_SHARDS, capacityBytes / MIN_SHARD_BYTES);
    shards = new CacheShard[(int) Math.max(1, Long.highestOneBit(wanted))];
    for (int i = 0; i < shards.length; i++) {
      shards[i] = new CacheShard(capacityBytes / shards.length, shards.length);
    }
  }

  private static void check(long capacityBytes) {
    if (capacityBytes < 0) {
      throw new IllegalArgumentException("capacityBytes=" + capacityBytes + ", must be >= 0");
    }
  }

  /**
   * Changes the size limit. A lower limit evicts blocks before this method returns.
   *
   * @param capacityBytes the maximum memory for blocks
   */
  public void resize(long capacityBytes) {
    check(capacityBytes);
    for (CacheShard shard : shards) {
      shard.resize(capacityBytes / shards.length);
    }
  }

  /** Returns the memory currently used by cached blocks. */
  public long usedBytes() {
    long used = 0;
    for (CacheShard shard : shards) {
      used += shard.usedBytes();
    }
    return used;
  }

  /** Returns the number of hits for data blocks and rows. */
  public long hits() {
    return hits.sum();
  }

  /** Returns the number of misses for data blocks and rows. */
  public long misses() {
    return misses.sum();
  }

  /** Opens the cache for the given number of data blocks of one file. */
  public <T extends CacheEntry> CachedBlocks<T> openForData(int blocks) {
    return new CachedBlocks<>(this, nextId.getAndAdd(blocks), blocks, /* isCounted= */ true);
  }

  /**
   * Opens the cache for index partitions or filter pages, whose hits and misses are not counted.
   */
  public <T extends CacheEntry> CachedBlocks<T> openForIndex(int blocks) {
    return new CachedBlocks<>(this, nextId.getAndAdd(blocks), blocks, /* isCounted= */ false);
  }

  /** Opens the cache for single entries of one file. */
  public CachedRows openForRows() {
    return new CachedRows(this, nextId.getAndIncrement());
  }

  /** Notes that rows of at most this size have become obsolete. */
  void addObsolete(long bytes) {
    if (obsoleteBytes.addAndGet(bytes) > usedBytes() / MAX_OBSOLETE_DIVISOR) {
      removeObsolete();
    }
  }

  /** Removes the rows of closed tables. */
  public void removeObsolete() {
    if (obsoleteBytes.getAndSet(0) > 0) {
      for (CacheShard shard : shards) {
        shard.removeObsolete();
      }
    }
  }

  void countHit() {
    hits.increment();
  }

  void countMiss() {
    misses.increment();
  }

  /** Chooses by the lowest bits of an id. The shard's hash table uses the next ones. */
  CacheShard shard(long id) {
    return shards[(int) id & (shards.length - 1)];
  }
}
