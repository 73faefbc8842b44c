package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.table.ReadBuffer;
import java.util.concurrent.atomic.LongAdder;

/**
 * The read buffers of one iterator. Their size is counted, so that the store can report the memory
 * of all iterators. Used by one thread at a time.
 */
public final class IteratorBuffers implements AutoCloseable {
  private final LongAdder totalBytes;
  private long ownBytes;

  /** Creates an empty set. The size of its buffers is added to the given sum. */
  public IteratorBuffers(LongAdder totalBytes) {
    this.totalBytes = totalBytes;
  }

  /** Creates another buffer. */
  public ReadBuffer create() {
    return new ReadBuffer(this::count);
  }

  private void count(long bytes) {
    ownBytes += bytes;
    totalBytes.add(bytes);
  }

  /** Releases the buffers. Must be called once. */
  @Override
  public void close() {
    if (ownBytes > 0) {
      totalBytes.add(-ownBytes);
    }
  }
}
