package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Writes a table from sorted entries in one pass: data blocks as they fill up, and finally the
 * parts that readers keep in memory. The caller owns the file: it creates the file, closes it, and
 * deletes it if the table was not finished. Not thread-safe.
 */
public final class TableWriter implements AutoCloseable {
  private final KeyComparator order;
  private final boolean isBytewise;
  private final TableOptions options;
  private final BlockOutput out;
  private final BlockBuilder block;
  private final ByteSink unpacked;
  private final FenceIndex.Builder fences;
  private final BloomFilter.Builder filter;
  private final TablePropertiesCollector tally;
  private final List<RangeTombstone> rangeTombstones = new ArrayList<>();

  /** The last key added, and its trailer. */
  private byte[] last = new byte[64];

  private int lastLength;
  private long lastTrailer;

  /** The beginning of the current block: see {@link FenceIndex.Builder#add}. */
  private byte[] blockFirst = new byte[64];

  private int blockFirstLength;
  private int blockCommon;
  private boolean blockContinued;

  /** The first key of the table. */
  private byte[] tableFirst = {};

  private boolean finished;

  /**
   * Starts a table.
   *
   * @param file an empty file
   * @param options the options
   * @param buffers working memory for the exclusive use of this writer until it is finished or
   *     closed
   */
  public TableWriter(AppendableFile file, TableOptions options, TableBuffers buffers) {
    this.options = options;
    order = options.order();
    isBytewise = order.equals(KeyComparator.bytewise());
    buffers.clear();
    unpacked = buffers.unpacked;
    filter = buffers.filter;
    out = new BlockOutput(file, options.uniqueId(), buffers.pending);
    block = new BlockBuilder(options.restartShift(), buffers.keys, buffers.values);
    fences = new FenceIndex.Builder(order, buffers.fences);
    tally = new TablePropertiesCollector(order);
  }

  /**
   * Adds the current entry of a cursor.
   *
   * @param entry a valid cursor
   */
  public void add(Cursor entry) {
    add(
        entry.key(),
        entry.keyOffset(),
        entry.keyLength(),
        entry.trailer(),
        entry.value(),
        entry.valueOffset(),
        entry.valueLength());
  }

  /**
   * Adds an entry. The arrays are not retained.
   *
   * @param key the array that contains the key
   * @param keyOffset the index of its first byte
   * @param keyLength its length in bytes
   * @param trailer sequence number and kind
   * @param value the array that contains the value
   * @param valueOffset the index of its first byte
   * @param valueLength its length in bytes
   * @throws IllegalArgumentException if it does not sort after the previous entry
   */
  public void add(
      byte[] key,
      int keyOffset,
      int keyLength,
      long trailer,
      byte[] value,
      int valueOffset,
      int valueLength) {
    checkOpen();
    int common = 0;
    boolean sameKey = false;
    if (tally.hasEntries()) {
      int mismatch = Arrays.mismatch(last, 0, lastLength, key, keyOffset, keyOffset + keyLength);
      sameKey = mismatch < 0;
      common = sameKey ? keyLength : mismatch;
      checkOrder(common, sameKey, key, keyOffset, keyLength, trailer);
    }
    if (!sameKey && options.filterBitsPerKey() > 0) {
      filter.add(KeyHash.of(key, keyOffset, keyLength));
    }
    if (block.isEmpty()) {
      blockFirst = withRoom(blockFirst, keyLength);
      System.arraycopy(key, keyOffset, blockFirst, 0, keyLength);
      blockFirstLength = keyLength;
      blockCommon = common;
      blockContinued = sameKey;
      if (!tally.hasEntries()) {
        tableFirst = Arrays.copyOf(blockFirst, keyLength);
      }
    }
    block.add(common, key, keyOffset, keyLength, trailer, value, valueOffset, valueLength);
    tally.countEntry(!sameKey, keyLength, trailer, valueLength);
    remember(key, keyOffset, keyLength, trailer);
    if (block.bytes() >= options.blockBytes()) {
      writeBlock();
    }
  }

  private void checkOrder(
      int common, boolean sameKey, byte[] key, int keyOffset, int keyLength, long trailer) {
    boolean inOrder;
    if (sameKey) {
      inOrder = Long.compareUnsigned(trailer, lastTrailer) < 0;
    } else if (isBytewise) {
      inOrder =
          common == lastLength
              || (common < keyLength && (last[common] & 0xFF) < (key[keyOffset + common] & 0xFF));
    } else {
      inOrder = order.compare(last, 0, lastLength, key, keyOffset, keyLength) < 0;
    }
    if (!inOrder) {
      HexFormat hex = HexFormat.of();
      throw new IllegalArgumentException(
          "entry "
              + hex.formatHex(key, keyOffset, keyOffset + keyLength)
              + "@"
              + Trailer.sequence(trailer)
              + " does not come after "
              + hex.formatHex(last, 0, lastLength)
              + "@"
              + Trailer.sequence(lastTrailer));
    }
  }

  private void remember(byte[] key, int keyOffset, int keyLength, long trailer) {
    last = withRoom(last, keyLength);
    System.arraycopy(key, keyOffset, last, 0, keyLength);
    lastLength = keyLength;
    lastTrailer = trailer;
  }

  private static byte[] withRoom(byte[] array, int length) {
    return array.length >= length ? array : new byte[Math.max(length, 2 * array.length)];
  }

  /**
   * Adds a range tombstone. They may be added at any time and in any order.
   *
   * @param tombstone a range tombstone that is not empty
   */
  public void addRangeTombstone(RangeTombstone tombstone) {
    checkOpen();
    byte[] from = tombstone.from();
    byte[] to = tombstone.to();
    if (order.compare(from, 0, from.length, to, 0, to.length) >= 0) {
      throw new IllegalArgumentException(
          "deletion from "
              + HexFormat.of().formatHex(from)
              + " to "
              + HexFormat.of().formatHex(to)
              + " deletes nothing");
    }
    rangeTombstones.add(tombstone);
    tally.countRange(tombstone);
  }

  /** Returns the approximate size of the file if the table were finished now. */
  public long estimatedBytes() {
    return out.position()
        + block.bytes()
        + fences.bytes()
        + tally.keys() * options.filterBitsPerKey() / Byte.SIZE;
  }

  private void writeBlock() {
    unpacked.truncate(0);
    block.finish(unpacked);
    int length = out.write(TableLayout.DATA, unpacked, options.codec());
    fences.add(length, blockCommon, blockContinued, blockFirst, blockFirstLength);
  }

  /**
   * Writes the remaining data and makes the file durable.
   *
   * @return a summary of the table
   */
  public TableSummary finish() {
    checkOpen();
    if (!block.isEmpty()) {
      writeBlock();
    }
    finished = true;
    TableProperties properties =
        tally.properties(
            tableFirst, Arrays.copyOf(last, lastLength), out.position() - TableLayout.HEADER_BYTES);

    BlockHandle tombstones = BlockHandle.NONE;
    if (!rangeTombstones.isEmpty()) {
      unpacked.truncate(0);
      TombstoneBlock.write(rangeTombstones, unpacked);
      tombstones = writeUnpacked(TableLayout.TOMBSTONES, options.codec());
    }
    BlockHandle filterPlace = BlockHandle.NONE;
    if (options.filterBitsPerKey() > 0 && tally.hasEntries()) {
      unpacked.truncate(0);
      filter.build(options.filterBitsPerKey()).write(unpacked);
      filterPlace = writeUnpacked(TableLayout.FILTER, Codecs.none());
    }
    unpacked.truncate(0);
    fences.write(unpacked);
    BlockHandle fencePlace = writeUnpacked(TableLayout.FENCES, options.codec());
    unpacked.truncate(0);
    properties.write(unpacked);
    BlockHandle propertiesPlace = writeUnpacked(TableLayout.PROPERTIES, Codecs.none());

    long checksum =
        out.finish(
            new TableFooter(
                tombstones, filterPlace, fencePlace, propertiesPlace, options.uniqueId()));
    return new TableSummary(properties, out.position(), options.uniqueId(), checksum);
  }

  private BlockHandle writeUnpacked(byte kind, CompressionCodec codec) {
    long position = out.position();
    return new BlockHandle(position, out.write(kind, unpacked, codec));
  }

  private void checkOpen() {
    if (finished) {
      throw new IllegalStateException("table is finished or abandoned");
    }
  }

  /** Abandons the table if it was not finished. The file is left unchanged. */
  @Override
  public void close() {
    finished = true;
  }
}
