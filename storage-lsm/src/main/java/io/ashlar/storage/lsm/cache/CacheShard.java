package io.ashlar.storage.lsm.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One part of the {@link BlockCache}, with its own lock, size limit and queues. Its lock is needed
 * only to add or remove blocks, and is never held while waiting.
 *
 * <p>The eviction policy is S3-FIFO (Yang et al., "FIFO Queues are All You Need for Cache
 * Eviction", SOSP 2023). A new block starts in the small queue, which has a tenth of the space. If
 * it has been used again by the time it reaches the end, it moves to the main queue. Otherwise it
 * is evicted. A scan therefore passes through that tenth and leaves the rest untouched. In the main
 * queue, a block goes round once more for each use, up to three. A block that is needed again soon
 * after its eviction was evicted too early, and goes directly to the main queue. The paper
 * remembers such blocks in a third queue. Here each hash bucket instead remembers the last of its
 * blocks that was evicted.
 *
 * <p>Readers search the hash table without the lock. While a bucket changes, they may miss a cached
 * block, which only costs a read.
 */
final class CacheShard {
  /** The small queue gets a tenth of the capacity. */
  private static final int SMALL_QUEUE_DIVISOR = 10;

  private static final int INITIAL_BUCKETS = 64;

  private static final VarHandle BUCKET = MethodHandles.arrayElementVarHandle(CacheEntry[].class);

  /**
   * This many of the lowest bits of an id select the shard, and are the same for all its blocks.
   */
  private final int shardBits;

  /** A power of two, and at least twice as many as there are blocks. Written under the lock. */
  private volatile CacheEntry[] buckets = new CacheEntry[INITIAL_BUCKETS];

  /**
   * For each bucket, the last block that was evicted from the small queue: the low 32 bits of its
   * id (upper half), and the value of {@link #evictions} at that time (lower half).
   */
  @GuardedBy("this")
  private long[] ghosts = new long[INITIAL_BUCKETS];

  @GuardedBy("this")
  private final BlockQueue small = new BlockQueue();

  @GuardedBy("this")
  private final BlockQueue main = new BlockQueue();

  @GuardedBy("this")
  private long capacityBytes;

  @GuardedBy("this")
  private int evictions;

  CacheShard(long capacityBytes, int shardCount) {
    shardBits = Integer.numberOfTrailingZeros(shardCount);
    this.capacityBytes = capacityBytes;
  }

  synchronized long usedBytes() {
    return small.bytes() + main.bytes();
  }

  synchronized void resize(long newCapacityBytes) {
    capacityBytes = newCapacityBytes;
    evictToFit(0);
  }

  /** Returns a cached block, or null. Takes no lock. */
  @Nullable CacheEntry find(long id) {
    CacheEntry[] table = buckets;
    CacheEntry block = (CacheEntry) BUCKET.getAcquire(table, bucket(id, table.length));
    while (block != null && block.id != id) {
      block = block.nextInBucket;
    }
    return block;
  }

  /**
   * Consecutive ids get consecutive buckets. Adjacent blocks then do not collide with each other,
   * and the buckets of a table's index share a few lines of the processor's cache.
   */
  private int bucket(long id, int bucketCount) {
    return (int) (id >>> shardBits) & (bucketCount - 1);
  }

  /** Adds a block, unless it is larger than the shard or another thread has already added it. */
  synchronized void add(CacheEntry block) {
    if (block.memoryBytes() > capacityBytes || find(block.id) != null) {
      return;
    }
    evictToFit(block.memoryBytes());
    if (2 * (small.size() + main.size()) >= buckets.length) {
      grow();
    }
    link(block, buckets);
    (wasEvictedRecently(block.id) ? main : small).add(block);
  }

  @GuardedBy("this")
  private void rememberEviction(long id) {
    evictions++;
    ghosts[bucket(id, ghosts.length)] = id << 32 | Integer.toUnsignedLong(evictions);
  }

  /**
   * Returns whether a block's eviction is still remembered. As in the paper, it is forgotten after
   * as many further evictions as the main queue has blocks.
   */
  @GuardedBy("this")
  private boolean wasEvictedRecently(long id) {
    long ghost = ghosts[bucket(id, ghosts.length)];
    int ghostId = (int) (ghost >>> 32);
    int evictionsSince = evictions - (int) ghost;
    return ghostId == (int) id && evictionsSince < main.size();
  }

  @GuardedBy("this")
  private void grow() {
    CacheEntry[] larger = new CacheEntry[2 * buckets.length];
    ghosts = new long[larger.length];
    for (CacheEntry first : buckets) {
      for (CacheEntry block = first; block != null; ) {
        CacheEntry next = block.nextInBucket;
        link(block, larger);
        block = next;
      }
    }
    buckets = larger;
  }

  private void link(CacheEntry block, CacheEntry[] table) {
    int bucket = bucket(block.id, table.length);
    block.nextInBucket = table[bucket];
    BUCKET.setRelease(table, bucket, block);
  }

  /** Removes a block if it is cached. */
  synchronized void remove(long id) {
    int bucket = bucket(id, buckets.length);
    CacheEntry previous = null;
    CacheEntry block = buckets[bucket];
    while (block != null && block.id != id) {
      previous = block;
      block = block.nextInBucket;
    }
    if (block == null) {
      return;
    }
    if (previous == null) {
      BUCKET.setRelease(buckets, bucket, block.nextInBucket);
    } else {
      previous.nextInBucket = block.nextInBucket;
    }
    block.nextInBucket = null; // A cursor that still uses this block must not retain others.
    block.queue().remove(block);
  }

  synchronized void removeObsolete() {
    removeObsolete(small);
    removeObsolete(main);
  }

  @GuardedBy("this")
  private void removeObsolete(BlockQueue queue) {
    CacheEntry block = queue.size() == 0 ? null : queue.oldest();
    while (block != null) {
      CacheEntry next = block.newer;
      if (block.isObsolete()) {
        remove(block.id);
      }
      block = next;
    }
  }

  @GuardedBy("this")
  private void evictToFit(int bytes) {
    while (usedBytes() + bytes > capacityBytes) {
      boolean isFromSmall =
          small.bytes() > capacityBytes / SMALL_QUEUE_DIVISOR || main.bytes() == 0;
      CacheEntry block = (isFromSmall ? small : main).oldest();
      if (block.takeUse()) {
        block.queue().remove(block);
        main.add(block);
        continue;
      }
      if (isFromSmall) {
        rememberEviction(block.id);
      }
      remove(block.id);
    }
  }
}
