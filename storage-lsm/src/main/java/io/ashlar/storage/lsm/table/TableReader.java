package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An open table. Thread-safe. Blocks are read on demand and kept in the {@link BlockCache}. The
 * {@link FenceIndex index} stays in memory, and the caller decides whether the Bloom filter does. A
 * lookup whose block is cached takes no lock and allocates nothing.
 *
 * <p>All data is verified when it is read: the reader returns exactly what was written, or throws a
 * {@link CorruptionException}.
 */
public final class TableReader implements AutoCloseable {
  private final BlockFile file;
  private final KeyComparator order;
  private final TableProperties properties;
  private final FenceIndex fences;
  private final List<RangeTombstone> rangeTombstones;
  private final CachedBlocks cached;
  private final TableFooter footer;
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
          file + " is ordered by " + properties.comparatorName() + ", the store by " + order.name(),
          null);
    }
    fences = FenceIndex.read(read(TableLayout.FENCES, footer.fences(), buffer), order);
    ByteSource ranges = readIfThere(TableLayout.TOMBSTONES, footer.tombstones(), buffer);
    rangeTombstones = ranges == null ? List.of() : TombstoneBlock.read(ranges);
    cached = cache.open(fences.blocks());
  }

  /**
   * Opens a table.
   *
   * @param file the table's file. The reader takes ownership, and closes it if opening the table
   *     fails
   * @param cache keeps the table's blocks
   * @param options the comparator with which it was written, its unique id or 0, and the codec if
   *     it is not one of {@link Codecs}. The other options are read from the file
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
    if (uniqueId != 0 && uniqueId != footer.uniqueId()) {
      throw new CorruptionException(
          String.format(
              "%s: uniqueId=%x, expected %x: another table's file",
              file.path(), footer.uniqueId(), uniqueId));
    }
    return footer;
  }

  private ByteSource read(byte kind, BlockHandle place, ReadBuffer buffer) {
    return file.read(kind, place.position(), place.length(), buffer);
  }

  private @Nullable ByteSource readIfThere(byte kind, BlockHandle place, ReadBuffer buffer) {
    return place.exists() ? read(kind, place, buffer) : null;
  }

  /**
   * Reads the Bloom filter, which excludes most keys without entries. Range tombstones may cover an
   * excluded key nevertheless.
   *
   * @param buffer the buffer to use until this method returns
   * @return a filter that the table does not retain. If the table has none, it excludes no key
   */
  public BloomFilter readFilter(ReadBuffer buffer) {
    ByteSource lines = readIfThere(TableLayout.FILTER, footer.filter(), buffer);
    return lines == null ? BloomFilter.NONE : BloomFilter.read(lines);
  }

  /** Returns the memory that the Bloom filter takes, or 0 if there is none. */
  public long filterBytes() {
    return footer.filter().length();
  }

  /**
   * Looks up a key. Does not use the Bloom filter: see {@link #readFilter}.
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
    if (fences.blocks() == 0) {
      return false;
    }
    int index = fences.find(key, offset, length, head);
    do {
      Block block = block(index);
      int entry = block.find(key, offset, length, head, seekTrailer);
      if (entry >= 0) {
        block.read(entry, found);
        return true;
      }
      if (~entry < block.count()) {
        return false;
      }
      // Newer entries of the key may have filled the block.
      index++;
    } while (fences.continues(index, key, offset, length));
    return false;
  }

  /** Returns the first block that may contain a key, or null if it is not cached. */
  @Nullable Block cachedBlock(byte[] key, long head) {
    checkOpen();
    return fences.blocks() == 0 ? null : cached.get(fences.find(key, 0, key.length, head));
  }

  private Block block(int index) {
    Block block = cached.get(index);
    if (block == null) {
      long position = fences.position(index);
      int length = fences.length(index);
      byte[] stored = new byte[length];
      file.read(position, stored, length);
      block = new Block(order);
      file.read(block, position, stored, 0, length);
      cached.add(index, block);
    }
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
    BlockReader blocks = new BlockReader(file, fences, cached, order, purpose, buffer);
    return new TableCursor(fences, blocks, order);
  }

  /**
   * Returns the approximate size of the entries before a key.
   *
   * @param key the key
   * @param head {@link KeyComparator#head} of the key
   * @return a number of bytes in the file, which increases with the key
   */
  public long bytesBefore(byte[] key, long head) {
    return fences.blocks() == 0
        ? 0
        : fences.position(fences.find(key, 0, key.length, head)) - fences.position(0);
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
    CachedBlocks none = new BlockCache(0).open(fences.blocks());
    ReadBuffer buffer = new ReadBuffer(bytes -> {});
    BlockReader reader = new BlockReader(file, fences, none, order, ReadPurpose.COMPACTION, buffer);
    for (int index = 0; index < fences.blocks(); index++) {
      reader.read(index);
    }
    read(TableLayout.PROPERTIES, footer.properties(), buffer);
    read(TableLayout.FENCES, footer.fences(), buffer);
    readIfThere(TableLayout.FILTER, footer.filter(), buffer);
    readIfThere(TableLayout.TOMBSTONES, footer.tombstones(), buffer);
  }

  /**
   * Returns the memory that the open table uses in addition to its cached blocks and its filter.
   */
  public long indexBytes() {
    return fences.memoryBytes() + cached.memoryBytes();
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
      file.close();
    }
  }
}
