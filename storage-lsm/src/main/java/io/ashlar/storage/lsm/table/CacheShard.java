package io.ashlar.storage.lsm.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;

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
 * remembers such blocks in a third queue. Here the number of the eviction is stored in the file's
 * array.
 */
final class CacheShard {
  /** The fraction of the capacity for the small queue is one part in this many. */
  private static final int SMALL_QUEUE_PART = 10;

  @GuardedBy("this")
  private final BlockQueue small = new BlockQueue();

  @GuardedBy("this")
  private final BlockQueue main = new BlockQueue();

  @GuardedBy("this")
  private long capacityBytes;

  @GuardedBy("this")
  private int drops;

  CacheShard(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  synchronized long usedBytes() {
    return small.bytes() + main.bytes();
  }

  synchronized void resize(long newCapacityBytes) {
    capacityBytes = newCapacityBytes;
    makeRoom(0);
  }

  /** Adds a block, unless it is larger than the shard or another thread has already added it. */
  synchronized void add(Block block) {
    CachedBlocks home = block.home();
    int index = block.homeIndex();
    if (block.memoryBytes() > capacityBytes || home.peek(index) != null) {
      return;
    }
    makeRoom(block.memoryBytes());
    int droppedAt = home.droppedAt[index];
    boolean missed = droppedAt != 0 && drops - droppedAt < main.size();
    (missed ? main : small).add(block);
    home.set(index, block);
  }

  /** Removes a block if it is cached. */
  synchronized void remove(CachedBlocks home, int index) {
    Block block = home.peek(index);
    if (block != null) {
      remove(block);
    }
  }

  @GuardedBy("this")
  private void makeRoom(int bytes) {
    while (usedBytes() + bytes > capacityBytes) {
      boolean isFromSmall = small.bytes() > capacityBytes / SMALL_QUEUE_PART || main.bytes() == 0;
      Block block = (isFromSmall ? small : main).oldest();
      if (block.takeUse()) {
        block.queue().remove(block);
        main.add(block);
        continue;
      }
      if (isFromSmall) {
        drops++;
        block.home().droppedAt[block.homeIndex()] = drops;
      }
      remove(block);
    }
  }

  private static void remove(Block block) {
    block.queue().remove(block);
    block.home().set(block.homeIndex(), null);
  }
}
