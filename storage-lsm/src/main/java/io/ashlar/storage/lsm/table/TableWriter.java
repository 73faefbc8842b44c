package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Writes a table from sorted entries in one pass: data blocks as they fill up, a filter and an
 * index after each partition of them, and finally the parts that readers keep in memory. The caller
 * owns the file: it creates the file, closes it, and deletes it if the table was not finished. Not
 * thread-safe.
 */
public final class TableWriter implements AutoCloseable {
  /**
   * A value larger than this many blocks gets a block of its own. Otherwise each read of a small
   * neighbor would read it too.
   */
  private static final int LARGE_VALUE_BLOCKS = 4;

  private final KeyComparator order;
  private final boolean isBytewise;
  private final TableOptions options;
  private final BlockOutput out;
  private final BlockBuilder block;
  private final ByteSink unpacked;
  private final IndexWriter index;
  private final EntrySampler sampler;
  private final TablePropertiesCollector collector;
  private final List<RangeTombstone> rangeTombstones = new ArrayList<>();

  /** The last key added, and its trailer. */
  private byte[] lastKey = new byte[64];

  private int lastLength;
  private long lastTrailer;

  /** The {@linkplain FenceIndex fence}, or separator key, before the current block. */
  private final ByteSink fence = new ByteSink(64);

  private long dataBytes;

  /** The first key of the table. */
  private byte[] firstKey = {};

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
    out = new BlockOutput(file, options.uniqueId(), buffers.pending);
    block = new BlockBuilder(options.restartShift(), buffers.keys, buffers.values);
    index = new IndexWriter(out, options, buffers);
    sampler = new EntrySampler(options.uniqueId());
    collector = new TablePropertiesCollector(options);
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
    int sharedBytes = 0;
    boolean sameKey = false;
    if (collector.hasEntries()) {
      int mismatch = Arrays.mismatch(lastKey, 0, lastLength, key, keyOffset, keyOffset + keyLength);
      sameKey = mismatch < 0;
      sharedBytes = sameKey ? keyLength : mismatch;
      checkOrder(sharedBytes, sameKey, key, keyOffset, keyLength, trailer);
    }
    if (!block.isEmpty() && valueLength / LARGE_VALUE_BLOCKS > options.blockBytes()) {
      writeBlock();
    }
    if (block.isEmpty()) {
      beginBlock(sharedBytes, sameKey, key, keyOffset, keyLength);
    }
    if (!sameKey) {
      index.addKey(key, keyOffset, keyLength);
    }
    long bytesBefore = block.bytes();
    block.add(sharedBytes, key, keyOffset, keyLength, trailer, value, valueOffset, valueLength);
    long expiryMillis = expiryMillis(trailer, value, valueOffset);
    sampler.offer(key, keyOffset, keyLength, trailer, expiryMillis, block.bytes() - bytesBefore);
    collector.countEntry(!sameKey, keyLength, trailer, valueLength, expiryMillis);
    setLastKey(key, keyOffset, keyLength, trailer);
    if (block.bytes() >= options.blockBytes()) {
      writeBlock();
    }
  }

  /** Returns an entry's expiry time, with the special values of {@link SampledEntry}. */
  private static long expiryMillis(long trailer, byte[] value, int valueOffset) {
    return switch (Trailer.kind(trailer)) {
      case Trailer.DELETE -> Long.MIN_VALUE;
      case Trailer.PUT_UNTIL -> BatchFormat.longAt(value, valueOffset);
      default -> Long.MAX_VALUE;
    };
  }

  /** Chooses the {@linkplain FenceIndex fence} between the last key and a block's first key. */
  private void beginBlock(
      int sharedBytes, boolean sameKey, byte[] key, int keyOffset, int keyLength) {
    fence.truncate(0);
    if (!collector.hasEntries()) {
      firstKey = Arrays.copyOfRange(key, keyOffset, keyOffset + keyLength);
    } else if (sameKey || !isBytewise) {
      fence.put(key, keyOffset, keyLength);
    } else if (sharedBytes + 1 < lastLength && lastKey[sharedBytes + 1] != (byte) 0xFF) {
      // The last key, cut one byte after the first difference, with that final byte incremented.
      fence.put(lastKey, 0, sharedBytes + 1);
      fence.putByte(lastKey[sharedBytes + 1] + 1);
    } else {
      // The shortest prefix of the new key that is greater than the last key.
      fence.put(key, keyOffset, sharedBytes + 1);
    }
    index.beginBlock(sameKey, fence);
  }

  private void checkOrder(
      int sharedBytes, boolean sameKey, byte[] key, int keyOffset, int keyLength, long trailer) {
    boolean inOrder;
    if (sameKey) {
      inOrder = Long.compareUnsigned(trailer, lastTrailer) < 0;
    } else if (isBytewise) {
      inOrder =
          sharedBytes == lastLength
              || (sharedBytes < keyLength
                  && (lastKey[sharedBytes] & 0xFF) < (key[keyOffset + sharedBytes] & 0xFF));
    } else {
      inOrder = order.compare(lastKey, 0, lastLength, key, keyOffset, keyLength) < 0;
    }
    if (!inOrder) {
      HexFormat hex = HexFormat.of();
      throw new IllegalArgumentException(
          "entry "
              + hex.formatHex(key, keyOffset, keyOffset + keyLength)
              + "@"
              + Trailer.sequence(trailer)
              + " does not come after "
              + hex.formatHex(lastKey, 0, lastLength)
              + "@"
              + Trailer.sequence(lastTrailer));
    }
  }

  private void setLastKey(byte[] key, int keyOffset, int keyLength, long trailer) {
    lastKey = withCapacity(lastKey, keyLength);
    System.arraycopy(key, keyOffset, lastKey, 0, keyLength);
    lastLength = keyLength;
    lastTrailer = trailer;
  }

  private static byte[] withCapacity(byte[] array, int length) {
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
    collector.countRange(tombstone);
  }

  /** Returns the approximate size of the file if the table were finished now. */
  public long estimatedBytes() {
    return out.position() + block.bytes() + index.pendingBytes();
  }

  private void writeBlock() {
    unpacked.truncate(0);
    block.finish(unpacked);
    int length = out.write(TableLayout.DATA, unpacked, options.codec());
    dataBytes += length;
    index.endBlock(length);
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
    BlockHandle topLevel = index.finish();
    TableProperties properties =
        collector.properties(firstKey, Arrays.copyOf(lastKey, lastLength), dataBytes);

    BlockHandle tombstones = BlockHandle.NONE;
    if (!rangeTombstones.isEmpty()) {
      unpacked.truncate(0);
      TombstoneBlock.write(rangeTombstones, unpacked);
      tombstones = writeUnpacked(TableLayout.TOMBSTONES, options.codec());
    }
    unpacked.truncate(0);
    sampler.write(index.blocks(), unpacked);
    BlockHandle sample = writeUnpacked(TableLayout.SAMPLE, Codecs.none());
    unpacked.truncate(0);
    properties.write(unpacked);
    BlockHandle propertiesHandle = writeUnpacked(TableLayout.PROPERTIES, Codecs.none());

    long checksum =
        out.finish(
            new TableFooter(tombstones, sample, topLevel, propertiesHandle, options.uniqueId()));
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
