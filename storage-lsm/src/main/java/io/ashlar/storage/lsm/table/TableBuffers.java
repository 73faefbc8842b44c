package io.ashlar.storage.lsm.table;

import java.util.List;

/**
 * The working memory of a {@link TableWriter}, which can be reused for one table after another. Its
 * size does not depend on the size of the table. Used by one writer at a time.
 */
public final class TableBuffers {
  /** Enough for a partition of the smallest entries. */
  private static final long MAX_KEPT_BYTES = 1 << 20;

  /** The compressed blocks that have not been written to the file yet. */
  final ByteSink pending = new ByteSink(BlockOutput.APPEND_BYTES + (16 << 10));

  /** One block before compression. */
  final ByteSink unpacked = new ByteSink(8192);

  final ByteSink keys = new ByteSink(4096);
  final ByteSink values = new ByteSink(4096);

  final BloomFilter.Builder filter = new BloomFilter.Builder();

  /** Creates empty buffers, which grow as needed. */
  public TableBuffers() {}

  /**
   * Returns whether the buffers should be kept for another table. Buffers that an unusually large
   * value has enlarged would occupy their memory for as long as the store is open.
   *
   * @return false if they should be left to the garbage collector
   */
  public boolean areWorthKeeping() {
    long bytes = filter.memoryBytes();
    for (ByteSink sink : List.of(pending, unpacked, keys, values)) {
      bytes += sink.array().length;
    }
    return bytes <= MAX_KEPT_BYTES;
  }

  /** Clears all buffers. */
  void clear() {
    pending.truncate(0);
    unpacked.truncate(0);
    keys.truncate(0);
    values.truncate(0);

    filter.clear();
  }
}
