package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.table.ReadBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The read buffers of a compaction, one per sorted run, or of a table that is being opened. They
 * are reused afterwards. Used by one thread at a time.
 */
final class ReadBuffers {
  /** Enough for the buffers of sixteen runs. */
  private static final long MAX_KEPT_BYTES = 1 << 20;

  private final List<ReadBuffer> buffers = new ArrayList<>();
  private int used;
  private long bytes;

  /** Returns an unused buffer. */
  ReadBuffer next() {
    if (used == buffers.size()) {
      buffers.add(new ReadBuffer(addedBytes -> bytes += addedBytes));
    }
    return buffers.get(used++);
  }

  /**
   * Marks all buffers as unused.
   *
   * @return whether they are small enough to be kept for reuse. Larger ones would occupy their
   *     memory for as long as the store is open
   */
  boolean clear() {
    used = 0;
    return bytes <= MAX_KEPT_BYTES;
  }
}
