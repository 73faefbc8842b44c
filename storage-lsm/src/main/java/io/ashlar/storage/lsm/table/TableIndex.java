package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.cache.CachedBlocks;
import io.ashlar.storage.lsm.spi.KeyComparator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index and the Bloom filter of a table, of which only a small top level stays in memory.
 * Thread-safe.
 *
 * <p>A whole index takes about 1% of the data, and a filter up to 5%, so they would outgrow any
 * memory budget. A table is therefore divided into <i>partitions</i> of up to 128 data blocks. Each
 * has its own {@link FenceIndex} and {@link BloomFilter}, which are read on demand and compete with
 * the data blocks for the cache. The top level finds the partition of a key, and takes about 40
 * bytes for each. RocksDB calls this partitioned indexes and filters.
 *
 * <p>Data blocks are numbered throughout the table. All partitions but the last have the same
 * number of them, which is a power of two.
 */
final class TableIndex {
  private static final Logger LOG = LoggerFactory.getLogger(TableIndex.class);

  private final BlockFile file;
  private final KeyComparator order;
  private final int blocks;
  private final int partitionShift;
  private final FenceIndex topLevel;

  /** By partition: the stored length of its index, which is the partition's last block. */
  private final int[] indexLengths;

  /**
   * By partition: the number of 64-byte lines in its filter, or 0 if it has no filter. The filter
   * is stored directly before the partition's index.
   */
  private final int[] filterLines;

  /** By partition: the number of filter pages in all earlier ones. */
  private final int[] pagesBefore;

  private final CachedBlocks<FenceIndex> cachedIndexes;
  private final CachedBlocks<BloomFilter> cachedPages;

  /** Parses the top level that an {@link IndexWriter} has written. */
  TableIndex(ByteSource in, BlockFile file, KeyComparator order, BlockCache cache) {
    this.file = file;
    this.order = order;
    blocks = in.readCount();
    partitionShift = in.readByte();
    int partitions = partitionOf(blocks - 1) + 1;
    indexLengths = new int[partitions];
    filterLines = new int[partitions];
    pagesBefore = new int[partitions + 1];
    for (int i = 0; i < partitions; i++) {
      indexLengths[i] = in.readCount();
      filterLines[i] = in.readCount();
      pagesBefore[i + 1] = pagesBefore[i] + BloomFilter.pages(filterLines[i]);
    }
    topLevel = FenceIndex.read(in, TableLayout.HEADER_BYTES, order);
    cachedIndexes = cache.openForIndex(partitions);
    cachedPages = cache.openForIndex(pagesBefore[partitions]);
  }

  /** Returns the number of data blocks. */
  int blocks() {
    return blocks;
  }

  int partitionOf(int block) {
    return block >> partitionShift;
  }

  int firstBlockOf(int partition) {
    return partition << partitionShift;
  }

  /** Returns the first partition that may contain a key. The table must have a data block. */
  int findPartition(byte[] key, int offset, int length, long head) {
    return topLevel.find(key, offset, length, head);
  }

  /** Returns whether a partition begins with older entries of a key from the previous one. */
  boolean continues(int partition, byte[] key, int offset, int length) {
    return topLevel.continues(partition, key, offset, length);
  }

  /** Returns the index of a partition. Only a query adds it to the cache. */
  FenceIndex fences(int partition, ReadPurpose purpose) {
    boolean isQuery = purpose == ReadPurpose.QUERY;
    FenceIndex fences = isQuery ? cachedIndexes.get(partition) : cachedIndexes.peek(partition);
    if (fences == null) {
      fences = readFences(partition);
      if (isQuery) {
        cachedIndexes.add(partition, fences);
      }
    }
    return fences;
  }

  private FenceIndex readFences(int partition) {
    ByteSource in = read(TableLayout.FENCES, indexPosition(partition), indexLengths[partition]);
    return FenceIndex.read(in, topLevel.position(partition), order);
  }

  private long indexPosition(int partition) {
    return topLevel.position(partition + 1) - indexLengths[partition];
  }

  /**
   * Probes a partition's filter with the hash of a key or of a key prefix. Returns false only if no
   * such key has its newest entry in the partition.
   */
  boolean mayContain(int partition, long hash) {
    if (filterLines[partition] == 0) {
      return true;
    }
    int line = BloomFilter.line(hash, filterLines[partition]);
    int page = BloomFilter.pageOf(line);
    BloomFilter filter = cachedPages.get(pagesBefore[partition] + page);
    if (filter == null) {
      filter = loadPage(partition, page);
    }
    return filter == null || filter.mayContain(hash, line);
  }

  private @Nullable BloomFilter loadPage(int partition, int page) {
    try {
      BloomFilter filter = readPage(partition, page);
      cachedPages.add(pagesBefore[partition] + page, filter);
      return filter;
    } catch (StorageException e) {
      LOG.debug("a filter cannot be read, so the lookup bypasses it", e);
      return null;
    }
  }

  private BloomFilter readPage(int partition, int page) {
    int lines = filterLines[partition];
    long start = indexPosition(partition) - BloomFilter.pageOffset(BloomFilter.pages(lines), lines);
    long offset = BloomFilter.pageOffset(page, lines);
    int length = (int) (BloomFilter.pageOffset(page + 1, lines) - offset);
    return BloomFilter.read(read(TableLayout.FILTER, start + offset, length));
  }

  private ByteSource read(byte kind, long position, int length) {
    return file.read(kind, position, length, new ReadBuffer(bytes -> {}));
  }

  /** Reads and verifies the index and the filter of every partition, even if they are cached. */
  void verify() {
    for (int partition = 0; partition < topLevel.blocks(); partition++) {
      readFences(partition);
      for (int page = 0; page < BloomFilter.pages(filterLines[partition]); page++) {
        readPage(partition, page);
      }
    }
  }

  /** Returns the memory of the top level. */
  long memoryBytes() {
    long numbers = (long) indexLengths.length + filterLines.length + pagesBefore.length;
    return topLevel.memoryBytes() + Integer.BYTES * numbers;
  }

  /** Removes the partitions from the cache. */
  void close() {
    cachedIndexes.close();
    cachedPages.close();
  }
}
