package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.spi.KeyComparator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data blocks of a table for one cursor, from the cache or else from the file. Most of
 * the cost of a read does not depend on its size, so files are read in larger pieces as long as the
 * cursor continues to the next block. Not thread-safe.
 */
final class BlockReader {
  private final BlockFile file;
  private final FenceIndex fences;
  private final CachedBlocks cached;
  private final KeyComparator order;
  private final ReadPurpose purpose;

  /**
   * The current block of a compaction. It is not shared, so the next block replaces its content.
   */
  private final @Nullable Block own;

  /** Contains the piece read last. */
  private final ReadBuffer buffer;

  private long pieceStart;
  private long pieceEnd;

  BlockReader(
      BlockFile file,
      FenceIndex fences,
      CachedBlocks cached,
      KeyComparator order,
      ReadPurpose purpose,
      ReadBuffer buffer) {
    this.file = file;
    this.fences = fences;
    this.cached = cached;
    this.order = order;
    this.purpose = purpose;
    this.buffer = buffer;
    own = purpose == ReadPurpose.COMPACTION ? new Block(order) : null;
  }

  Block read(int index) {
    boolean query = purpose == ReadPurpose.QUERY;
    Block found = query ? cached.get(index) : cached.peek(index);
    if (found != null) {
      return found;
    }
    long position = fences.position(index);
    if (position < pieceStart || fences.position(index + 1) > pieceEnd) {
      readPiece(index);
    }
    Block block = own != null ? own : new Block(order);
    int at = (int) (position - pieceStart);
    file.read(block, position, buffer.bytes(), at, fences.length(index));
    if (query) {
      cached.add(index, block);
    }
    return block;
  }

  private void readPiece(int index) {
    long from = fences.position(index);
    long wanted =
        from == pieceEnd
            ? Math.min(purpose.largestReadBytes, 2 * (pieceEnd - pieceStart))
            : purpose.firstReadBytes;
    int next = index + 1;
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
  }
}
