package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.cache.CachedBlocks;
import io.ashlar.storage.lsm.cache.CachedRows;
import io.ashlar.storage.lsm.cache.SpareBlock;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.spi.KeyComparator;

/**
 * Looks up keys in a table of large entries, and caches only the entry that was requested instead
 * of its block. Thread-safe.
 *
 * <p>Popular keys are usually scattered, so most of a cached block is never read. With four entries
 * in a block, the same memory holds nearly four times as many popular rows as popular blocks, and a
 * hit needs no index. With small entries, the overhead of a row would outweigh that.
 *
 * <p>Keys that are read in order would cost one read each. A thread therefore keeps the block that
 * it has read last. If it needs that block again, it caches all of it, and the next few blocks as
 * well. It also caches the whole block if the key is absent, because a row cannot record an absent
 * key.
 */
final class RowReader {
  private static final int MIN_ENTRIES_PER_BLOCK = 2;
  private static final int MAX_ENTRIES_PER_BLOCK = 8;

  /** Longer blocks are cached whole, so that the spare blocks of all threads stay small. */
  private static final int MAX_BLOCK_BYTES = 16 << 10;

  /**
   * After two keys were read from the same block, this many cache misses load whole blocks before
   * rows are cached again.
   */
  private static final int WHOLE_BLOCK_MISSES = 16;

  private final BlockFile file;
  private final TableIndex index;
  private final CachedBlocks<Block> blocks;
  private final CachedRows rows;

  RowReader(BlockFile file, TableIndex index, CachedBlocks<Block> blocks, CachedRows rows) {
    this.file = file;
    this.index = index;
    this.blocks = blocks;
    this.rows = rows;
  }

  /**
   * Returns whether a table's lookups should cache rows. Each key must have only one entry.
   * Otherwise the read of a snapshot would cache an old version, and later reads would find it.
   */
  static boolean suits(TableProperties table, int blocks, KeyComparator order) {
    return order.equals(KeyComparator.bytewise())
        && table.keys() == table.entries()
        && blocks > 0
        && table.entries() >= (long) MIN_ENTRIES_PER_BLOCK * blocks
        && table.entries() <= (long) MAX_ENTRIES_PER_BLOCK * blocks
        && table.keyBytes() + table.valueBytes() <= (long) MAX_BLOCK_BYTES / 2 * blocks;
  }

  /** Implements {@link TableReader#get}. */
  boolean get(byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found) {
    long hash = KeyHash.of(key, offset, length);
    CachedRows.Row row = rows.get(key, offset, length, hash);
    if (row != null) {
      return readIfVisible(row, seekTrailer, found);
    }
    int partition = index.findPartition(key, offset, length, head);
    FenceIndex fences = index.fences(partition, ReadPurpose.QUERY);
    int inPartition = fences.find(key, offset, length, head);
    int number = index.firstBlockOf(partition) + inPartition;
    Block cached = blocks.get(number);
    if (cached != null) {
      return cached.get(key, offset, length, head, seekTrailer, found);
    }

    SpareBlock spare = rows.takeSpare();
    Block block =
        spare.block instanceof Block reused ? reused : new Block(KeyComparator.bytewise());
    if (spare.id == blocks.id(number)) {
      spare.wholeBlockMisses = WHOLE_BLOCK_MISSES;
    } else {
      file.load(block, fences.position(inPartition), fences.length(inPartition));
    }
    boolean isFound = block.get(key, offset, length, head, seekTrailer, found);
    if (isFound && spare.wholeBlockMisses == 0 && block.memoryBytes() <= MAX_BLOCK_BYTES) {
      rows.add(key, offset, length, hash, found).read(found);
      spare.block = block;
      spare.id = blocks.id(number);
    } else {
      blocks.add(number, block);
      spare.block = null; // The block is shared now, and must not be overwritten.
      spare.id = SpareBlock.NO_BLOCK;
      spare.wholeBlockMisses = Math.max(0, spare.wholeBlockMisses - 1);
    }
    rows.give(spare);
    return isFound;
  }

  private static boolean readIfVisible(CachedRows.Row row, long seekTrailer, FoundEntry found) {
    if (Long.compareUnsigned(row.trailer(), seekTrailer) > 0) {
      return false;
    }
    row.read(found);
    return true;
  }

  void close() {
    rows.close();
  }
}
