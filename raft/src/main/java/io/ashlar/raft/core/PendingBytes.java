package io.ashlar.raft.core;

import java.util.ArrayDeque;
import java.util.Queue;

/** Tracks the total size of pending entries, which are added and removed in log order. */
public final class PendingBytes {
  private final Queue<Batch> batches = new ArrayDeque<>();
  private long bytes;

  private record Batch(long lastIndex, long bytes) {}

  /** Creates a total of zero. */
  public PendingBytes() {}

  /**
   * Adds a batch of entries.
   *
   * @param lastIndex the last entry of the batch
   * @param size the size of the batch in bytes
   */
  public void add(long lastIndex, long size) {
    batches.add(new Batch(lastIndex, size));
    bytes += size;
  }

  /**
   * Removes the oldest batches, as long as they end at or before an index.
   *
   * @param index the last entry that no longer waits
   */
  public void removeUpTo(long index) {
    while (!batches.isEmpty() && batches.element().lastIndex <= index) {
      bytes -= batches.remove().bytes;
    }
  }

  void clear() {
    batches.clear();
    bytes = 0;
  }

  /** {@return the size of all batches} */
  public long bytes() {
    return bytes;
  }
}
