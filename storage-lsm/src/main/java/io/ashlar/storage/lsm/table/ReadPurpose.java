package io.ashlar.storage.lsm.table;

/** The purpose of a cursor, which determines how it reads files. */
public enum ReadPurpose {
  /** A query: adds blocks to the cache, and reads further ahead the longer it continues. */
  QUERY(/* firstReadBytes= */ 0, /* largestReadBytes= */ 256 << 10),

  /**
   * A scan that reads its range once, and does not change the cache. It reads ahead like a query,
   * because the range may turn out to be short.
   */
  SCAN(/* firstReadBytes= */ 0, /* largestReadBytes= */ 256 << 10),

  /**
   * A compaction: reads a table once from beginning to end, in parallel with many others. Each
   * block replaces the content of the previous one in memory, so that a compaction creates no
   * garbage for its input. The cursor's key is therefore lost as soon as it leaves the block, even
   * in a seek to that same key. Each read is small enough for its bytes to stay in the processor's
   * cache until they are decompressed.
   */
  COMPACTION(/* firstReadBytes= */ 64 << 10, /* largestReadBytes= */ 64 << 10);

  /** The maximum number of bytes in the first read, unless a single block is longer. */
  final int firstReadBytes;

  /** The maximum number of bytes in a read, unless a single block is longer. */
  final int largestReadBytes;

  ReadPurpose(int firstReadBytes, int largestReadBytes) {
    this.firstReadBytes = firstReadBytes;
    this.largestReadBytes = largestReadBytes;
  }
}
