package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.cache.CachedBlocks;
import io.ashlar.storage.lsm.spi.KeyComparator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data blocks of a table for one cursor, from the cache or else from the file. Most of
 * the cost of a read does not depend on its size, so files are read in larger pieces as long as the
 * cursor continues to the next block. Not thread-safe.
 */
final class BlockReader {
  private final BlockFile file;
  private final TableIndex index;
  private final CachedBlocks<Block> cached;
  private final KeyComparator order;
  private final ReadPurpose purpose;

  /**
   * The block into which a compaction reads, or null for other purposes. It is not shared, so each
   * block read replaces its content.
   */
  private final @Nullable Block reusedBlock;

  /** Contains the last <i>piece</i>: one or more adjacent blocks, fetched by a single read. */
  private final ReadBuffer buffer;

  private long pieceStart;
  private long pieceEnd;

  /** The block after the piece, which may be in the next partition. */
  private int blockAfterPiece;

  /** The index of the partition used last, which may not be in the cache. */
  private @Nullable FenceIndex currentFences;

  private int currentPartition;

  BlockReader(
      BlockFile file,
      TableIndex index,
      CachedBlocks<Block> cached,
      KeyComparator order,
      ReadPurpose purpose,
      ReadBuffer buffer) {
    this.file = file;
    this.index = index;
    this.cached = cached;
    this.order = order;
    this.purpose = purpose;
    this.buffer = buffer;
    reusedBlock = purpose == ReadPurpose.COMPACTION ? new Block(order) : null;
  }

  /** Returns the number of data blocks. */
  int blocks() {
    return index.blocks();
  }

  /** Returns the first block that may contain a key. The table must have a data block. */
  int find(byte[] key, int offset, int length, long head) {
    int partition = index.findPartition(key, offset, length, head);
    return index.firstBlockOf(partition) + fences(partition).find(key, offset, length, head);
  }

  private FenceIndex fences(int partition) {
    if (currentFences == null || partition != currentPartition) {
      currentFences = index.fences(partition, purpose);
      currentPartition = partition;
    }
    return currentFences;
  }

  Block read(int number) {
    Block found = purpose == ReadPurpose.QUERY ? cached.get(number) : cached.peek(number);
    return found != null ? found : load(number);
  }

  private Block load(int number) {
    int partition = index.partitionOf(number);
    FenceIndex fences = fences(partition);
    int inPartition = number - index.firstBlockOf(partition);
    long position = fences.position(inPartition);
    if (position < pieceStart || fences.position(inPartition + 1) > pieceEnd) {
      long wanted =
          number == blockAfterPiece
              ? Math.min(purpose.largestReadBytes, 2 * (pieceEnd - pieceStart))
              : 0;
      blockAfterPiece =
          number + readPiece(fences, inPartition, Math.max(wanted, purpose.firstReadBytes));
    }
    Block block = reusedBlock != null ? reusedBlock : new Block(order);
    int at = (int) (position - pieceStart);
    file.read(block, position, buffer.bytes(), at, fences.length(inPartition));
    if (purpose == ReadPurpose.QUERY) {
      cached.add(number, block);
    }
    return block;
  }

  /** Reads adjacent blocks of a partition, and returns their number. */
  private int readPiece(FenceIndex fences, int first, long wanted) {
    long from = fences.position(first);

    int next = first + 1;
    while (next < fences.blocks() && fences.position(next + 1) - from <= wanted) {
      next++;
    }
    int length = (int) (fences.position(next) - from);
    if (buffer.bytes().length < length) {
      // Long enough for the next pieces as well, which may end at other blocks.
      long rest = fences.position(fences.blocks()) - from;
      buffer.grow((int) Math.max(length, Math.min(wanted, rest)));
    }
    // Marks the piece as empty while it is being read, in case the read fails.
    pieceEnd = pieceStart;
    file.read(from, buffer.bytes(), length);
    pieceStart = from;
    pieceEnd = from + length;

    return next - first;
  }
}
