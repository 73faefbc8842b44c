package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.KeyHash;

/**
 * Writes a {@link TableIndex}. The filter and the index of a partition follow its data blocks
 * directly, so the writer never holds more than one partition's keys. Not thread-safe.
 */
final class IndexWriter {
  private final BlockOutput out;
  private final TableOptions options;
  private final ByteSink unpacked;
  private final BloomFilter.Builder filter;
  private final FenceIndex.Builder partition = new FenceIndex.Builder();
  private final FenceIndex.Builder topLevel = new FenceIndex.Builder();

  /** The lengths of each finished partition's index and filter. */
  private final ByteSink lengths = new ByteSink(64);

  private long partitionPosition;
  private int blocks;

  /** The hash of the prefix added last, if the current partition has one. */
  private long lastPrefixHash;

  private boolean partitionHasPrefix;

  IndexWriter(BlockOutput out, TableOptions options, TableBuffers buffers) {
    this.out = out;
    this.options = options;
    unpacked = buffers.unpacked;
    filter = buffers.filter;
  }

  /** Adds a key of the current data block, and its prefix, to the filter. */
  void addKey(byte[] key, int offset, int length) {
    if (options.filterBitsPerKey() == 0) {
      return;
    }
    filter.add(KeyHash.of(key, offset, length));
    int prefixLength = options.prefixRule().prefixLength(key, offset, length);
    if (prefixLength >= 0) {
      addPrefix(KeyHash.of(key, offset, prefixLength));
    }
  }

  /** Adjacent keys often share their prefix. Each partition needs it only once. */
  private void addPrefix(long hash) {
    if (!partitionHasPrefix || hash != lastPrefixHash) {
      filter.add(hash);
      lastPrefixHash = hash;
      partitionHasPrefix = true;
    }
  }

  /** Begins a data block: see {@link FenceIndex.Builder#begin}. */
  void beginBlock(boolean continued, ByteSink fence) {
    if (partition.count() == 0) {
      partitionPosition = out.position();
      topLevel.begin(continued, fence);
    }
    partition.begin(continued, fence);
  }

  /** Ends the data block, which has just been written with the given length. */
  void endBlock(int length) {
    partition.end(length);
    blocks++;
    if (partition.count() == 1 << options.partitionShift()) {
      endPartition();
    }
  }

  int blocks() {
    return blocks;
  }

  /** Returns the approximate size of the filter that has not been written yet. */
  long pendingBytes() {
    return (long) filter.keys() * options.filterBitsPerKey() / Byte.SIZE;
  }

  private void endPartition() {
    partitionHasPrefix = false;
    int lines =
        filter.finish(
            options.filterBitsPerKey(),
            unpacked,
            () -> out.write(TableLayout.FILTER, unpacked, Codecs.none()));
    unpacked.truncate(0);
    partition.finish(unpacked);
    lengths.putVarint(out.write(TableLayout.FENCES, unpacked, options.codec()));
    lengths.putVarint(lines);
    topLevel.end(out.position() - partitionPosition);
  }

  /** Writes the last partition and the top level, and returns the location of the top level. */
  BlockHandle finish() {
    if (partition.count() > 0) {
      endPartition();
    }
    unpacked.truncate(0);
    unpacked.putVarint(blocks);
    unpacked.putByte(options.partitionShift());
    unpacked.put(lengths.array(), 0, lengths.size());
    topLevel.finish(unpacked);
    long position = out.position();
    return new BlockHandle(position, out.write(TableLayout.TOP_LEVEL, unpacked, options.codec()));
  }
}
