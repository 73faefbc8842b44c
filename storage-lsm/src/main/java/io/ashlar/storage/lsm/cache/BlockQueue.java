package io.ashlar.storage.lsm.cache;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue of blocks from oldest to newest, linked through the blocks themselves. Guarded by the
 * cache shard to which it belongs.
 */
final class BlockQueue {
  private @Nullable CacheEntry oldest;
  private @Nullable CacheEntry newest;
  private long bytes;
  private int size;

  /** Returns the memory used by its blocks. */
  long bytes() {
    return bytes;
  }

  int size() {
    return size;
  }

  /** Returns the oldest block. The queue must not be empty. */
  CacheEntry oldest() {
    return Objects.requireNonNull(oldest);
  }

  void add(CacheEntry block) {
    block.queue = this;
    block.older = newest;
    if (newest == null) {
      oldest = block;
    } else {
      newest.newer = block;
    }
    newest = block;
    bytes += block.memoryBytes();
    size++;
  }

  void remove(CacheEntry block) {
    CacheEntry older = block.older;
    CacheEntry newer = block.newer;
    if (older == null) {
      oldest = newer;
    } else {
      older.newer = newer;
    }
    if (newer == null) {
      newest = older;
    } else {
      newer.older = older;
    }
    block.older = null;
    block.newer = null;
    block.queue = null;
    bytes -= block.memoryBytes();
    size--;
  }
}
