package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.cache.CachedBlocks;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An open table. Thread-safe. Blocks are read on demand and kept in the {@link BlockCache}. Only
 * the top level of the {@link TableIndex index} stays in memory. A lookup whose block or
 * {@linkplain RowReader row} is cached takes no lock and allocates nothing.
 *
 * <p>All data is verified when it is read: the reader returns exactly what was written, or throws a
 * {@link CorruptionException}.
 */
public final class TableReader implements AutoCloseable {
  /** The approximate size of the objects that the store has for each open table. */
  private static final int TABLE_OBJECT_BYTES = 1024;

  /** The approximate size of a sampled entry or a range tombstone, excluding its keys. */
  private static final int ENTRY_OBJECT_BYTES = 64;

  private final BlockFile file;
  private final KeyComparator order;
  private final TableProperties properties;
  private final TableIndex index;
  private final List<SampledEntry> sample;
  private final long memoryBytes;
  private final List<RangeTombstone> rangeTombstones;
  private final CachedBlocks<Block> cached;

  /** Null if lookups cache whole blocks. */
  private final @Nullable RowReader rows;

  private final TableFooter footer;

  /** Whether the table's filter was built with the store's current prefix rule. */
  private final boolean hasPrefixFilter;

  private volatile boolean closed;

  private TableReader(
      BlockFile file,
      TableFooter footer,
      BlockCache cache,
      TableOptions options,
      ReadBuffer buffer) {
    this.file = file;
    this.footer = footer;
    order = options.order();
    properties = TableProperties.read(read(TableLayout.PROPERTIES, footer.properties(), buffer));
    if (!properties.comparatorName().equals(order.name())) {
      throw new StorageException(
          file
              + " is ordered by "
              + properties.comparatorName()
              + ", but the store is ordered by "
              + order.name(),
          null);
    }
    hasPrefixFilter = properties.prefixRuleName().equals(options.prefixRule().name());
    index = new TableIndex(read(TableLayout.TOP_LEVEL, footer.index(), buffer), file, order, cache);
    sample = EntrySampler.read(read(TableLayout.SAMPLE, footer.sample(), buffer));
    ByteSource ranges = readIfPresent(TableLayout.TOMBSTONES, footer.tombstones(), buffer);
    rangeTombstones = ranges == null ? List.of() : TombstoneBlock.read(ranges);
    cached = cache.openForData(index.blocks());
    rows =
        RowReader.suits(properties, index.blocks(), order)
            ? new RowReader(file, index, cached, cache.openForRows())
            : null;
    memoryBytes = estimateMemoryBytes();
  }

  private long estimateMemoryBytes() {
    long bytes = TABLE_OBJECT_BYTES + index.memoryBytes();
    // The first and the last key are in the properties, and once more in the store's manifest.
    bytes += 2L * (properties.smallest().length + properties.largest().length);
    for (SampledEntry entry : sample) {
      bytes += ENTRY_OBJECT_BYTES + entry.key().length;
    }
    for (RangeTombstone range : rangeTombstones) {
      bytes += ENTRY_OBJECT_BYTES + range.from().length + range.to().length;
    }
    return bytes;
  }

  /**
   * Opens a table.
   *
   * @param file the table's file. The reader takes ownership, and closes it if opening the table
   *     fails
   * @param cache keeps the table's blocks
   * @param options the comparator with which it was written, its unique id or 0, the current prefix
   *     rule, and the codec if it is not one of {@link Codecs}. The other options are read from the
   *     file
   * @return the open table
   * @throws CorruptionException if the file is not a table, is corrupted, or has another id
   * @throws StorageException if it has another comparator, or was written in a newer format
   */
  public static TableReader open(ReadableFile file, BlockCache cache, TableOptions options) {
    return open(file, cache, options, new ReadBuffer(bytes -> {}));
  }

  /**
   * Opens a table like {@link #open(ReadableFile, BlockCache, TableOptions)}, using the caller's
   * buffer.
   *
   * @param file the table's file
   * @param cache keeps the table's blocks
   * @param options the options with which it was written
   * @param buffer the buffer to use until this method returns
   * @return the open table
   */
  public static TableReader open(
      ReadableFile file, BlockCache cache, TableOptions options, ReadBuffer buffer) {
    try {
      TableFooter footer = readFooter(file, options.uniqueId());
      BlockFile blocks = new BlockFile(file, footer.uniqueId(), options.codec());
      return new TableReader(blocks, footer, cache, options, buffer);
    } catch (RuntimeException | Error e) {
      file.close();
      throw e;
    }
  }

  /** Opens a table without a cache, for tools that read it once from beginning to end. */
  public static TableReader openUncached(ReadableFile file, TableOptions options) {
    return open(file, new BlockCache(0), options);
  }

  private static TableFooter readFooter(ReadableFile file, long uniqueId) {
    long size = file.size();
    if (size < TableLayout.HEADER_BYTES + TableLayout.FOOTER_BYTES) {
      throw new CorruptionException(file.path() + ": size=" + size + ", too short for a table");
    }
    byte[] bytes = new byte[TableLayout.FOOTER_BYTES];
    file.read(size - bytes.length, bytes, 0, bytes.length);
    TableFooter footer;
    try {
      footer = TableFooter.read(bytes);
    } catch (CorruptionException e) {
      throw new CorruptionException(file.path() + ": " + e.getMessage(), e);
    } catch (StorageException e) {
      throw new StorageException(file.path() + ": " + e.getMessage(), e);
    }
    if (uniqueId != TableOptions.ANY_ID && uniqueId != footer.uniqueId()) {
      throw new CorruptionException(
          String.format(
              "%s: uniqueId=%x, expected %x: another table's file",
              file.path(), footer.uniqueId(), uniqueId));
    }
    return footer;
  }

  private ByteSource read(byte kind, BlockHandle handle, ReadBuffer buffer) {
    return file.read(kind, handle.position(), handle.length(), buffer);
  }

  private @Nullable ByteSource readIfPresent(byte kind, BlockHandle handle, ReadBuffer buffer) {
    return handle.exists() ? read(kind, handle, buffer) : null;
  }

  /**
   * Asks the Bloom filter, which excludes most keys without entries. Range tombstones may cover an
   * excluded key nevertheless.
   *
   * @param key the key
   * @param head {@link KeyComparator#head} of the key
   * @param hash its {@link io.ashlar.storage.lsm.entry.KeyHash}
   * @return false if the table has no entry of the key
   */
  public boolean mayContain(byte[] key, long head, long hash) {
    return index.blocks() > 0
        && index.mayContain(index.findPartition(key, 0, key.length, head), hash);
  }

  /**
   * Asks the Bloom filter about a prefix. Range tombstones may cover keys of an excluded prefix
   * nevertheless.
   *
   * @param prefixHash the {@link io.ashlar.storage.lsm.entry.KeyHash} of a prefix under the rule
   *     with which the table was opened
   * @param first the first key of the range in question
   * @param last its last key, inclusive
   * @return false if the range has no entry whose key has the prefix
   */
  public boolean mayContainPrefix(long prefixHash, byte[] first, byte[] last) {
    if (index.blocks() == 0) {
      return false;
    }
    if (!hasPrefixFilter) {
      return true;
    }
    int lastPartition = partitionOf(last);
    for (int partition = partitionOf(first); partition <= lastPartition; partition++) {
      if (index.mayContain(partition, prefixHash)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the partition that has the newest entry of a key, if the table has the key. */
  private int partitionOf(byte[] key) {
    return index.findPartition(key, 0, key.length, order.head(key, 0, key.length));
  }

  /**
   * Looks up a key. Does not use the Bloom filter: see {@link #mayContain}.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param head {@link KeyComparator#head} of the key
   * @param seekTrailer {@link Trailer#seek} of the last sequence number that the reader sees
   * @param found receives the newest entry that the reader sees
   * @return whether there is one
   */
  public boolean get(
      byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found) {
    checkOpen();
    if (index.blocks() == 0) {
      return false;
    }
    if (rows != null) {
      return rows.get(key, offset, length, head, seekTrailer, found);
    }
    int partition = index.findPartition(key, offset, length, head);
    // Versions of the key that are too new for the reader may fill whole blocks, even partitions.
    while (!getInPartition(partition, key, offset, length, head, seekTrailer, found)) {
      partition++;
      if (!index.continues(partition, key, offset, length)) {
        return false;
      }
    }
    return true;
  }

  private boolean getInPartition(
      int partition,
      byte[] key,
      int offset,
      int length,
      long head,
      long seekTrailer,
      FoundEntry found) {
    FenceIndex fences = index.fences(partition, ReadPurpose.QUERY);
    int inPartition = fences.find(key, offset, length, head);
    do {
      int number = index.firstBlockOf(partition) + inPartition;
      Block block = cached.get(number);
      if (block == null) {
        block = load(number, fences.position(inPartition), fences.length(inPartition));
      }
      if (block.get(key, offset, length, head, seekTrailer, found)) {
        return true;
      }
      inPartition++;
    } while (fences.continues(inPartition, key, offset, length));
    return false;
  }

  /**
   * Returns the first block that may contain a key, or null if it is not cached or the table caches
   * rows.
   */
  @Nullable Block cachedBlock(byte[] key, long head) {
    checkOpen();
    if (index.blocks() == 0 || rows != null) {
      return null;
    }
    int partition = index.findPartition(key, 0, key.length, head);
    FenceIndex fences = index.fences(partition, ReadPurpose.QUERY);
    return cached.get(index.firstBlockOf(partition) + fences.find(key, 0, key.length, head));
  }

  private Block load(int number, long position, int length) {
    Block block = new Block(order);
    file.load(block, position, length);
    cached.add(number, block);
    return block;
  }

  /**
   * Returns a cursor over the entries, which do not include range tombstones.
   *
   * @param purpose the purpose of the cursor
   * @return a cursor without a position. It need not be closed, but must not be moved after this
   *     table was closed
   */
  public Cursor cursor(ReadPurpose purpose) {
    return cursor(purpose, new ReadBuffer(bytes -> {}));
  }

  /**
   * Returns a cursor like {@link #cursor(ReadPurpose)}, using the caller's buffer.
   *
   * @param purpose the purpose of the cursor
   * @param buffer the buffer to use. Other cursors that use it must no longer be moved
   * @return a cursor without a position
   */
  public Cursor cursor(ReadPurpose purpose, ReadBuffer buffer) {
    checkOpen();
    BlockReader blocks = new BlockReader(file, index, cached, order, purpose, buffer);
    return new TableCursor(blocks, order);
  }

  /**
   * Returns the approximate size of the entries before a key.
   *
   * @param key the key
   * @param head {@link KeyComparator#head} of the key
   * @return a number of bytes in the file, which increases with the key
   */
  public long bytesBefore(byte[] key, long head) {
    if (index.blocks() == 0) {
      return 0;
    }
    FenceIndex fences =
        index.fences(index.findPartition(key, 0, key.length, head), ReadPurpose.QUERY);
    return fences.position(fences.find(key, 0, key.length, head)) - TableLayout.HEADER_BYTES;
  }

  /** Returns the range tombstones in the order in which they were written. */
  public List<RangeTombstone> rangeTombstones() {
    return rangeTombstones;
  }

  /** Returns statistics about the table's content. */
  public TableProperties properties() {
    return properties;
  }

  /** Returns the id with which the file was written. */
  public long uniqueId() {
    return footer.uniqueId();
  }

  /**
   * Reads and verifies the whole file.
   *
   * @throws CorruptionException at the first corruption
   */
  public void verify() {
    checkOpen();
    byte[] header = new byte[TableLayout.HEADER_BYTES];
    file.read(0, header, header.length);
    long id = TableHeader.read(header);
    if (id != uniqueId()) {
      throw new CorruptionException(
          String.format("%s begins with uniqueId=%x, ends with %x", file, id, uniqueId()));
    }
    CachedBlocks<Block> none = new BlockCache(0).openForData(index.blocks());
    ReadBuffer buffer = new ReadBuffer(bytes -> {});
    BlockReader reader = new BlockReader(file, index, none, order, ReadPurpose.COMPACTION, buffer);
    for (int block = 0; block < index.blocks(); block++) {
      reader.read(block);
    }
    index.verify();
    read(TableLayout.PROPERTIES, footer.properties(), buffer);
    read(TableLayout.TOP_LEVEL, footer.index(), buffer);
    read(TableLayout.SAMPLE, footer.sample(), buffer);
    readIfPresent(TableLayout.TOMBSTONES, footer.tombstones(), buffer);
  }

  /** Returns a random sample of the entries, which is empty only if there are none. */
  public List<SampledEntry> sample() {
    return sample;
  }

  /** Returns the memory that the open table uses outside the cache. */
  public long memoryBytes() {
    return memoryBytes;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException(file + " is closed");
    }
  }

  /** Closes the file and removes its blocks from the cache. There must be no more readers. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      cached.close();
      if (rows != null) {
        rows.close();
      }
      index.close();
      file.close();
    }
  }
}
