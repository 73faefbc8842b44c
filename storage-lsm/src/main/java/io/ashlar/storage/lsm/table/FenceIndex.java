package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.cache.CacheEntry;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;

/**
 * Finds the block that may contain a key without reading any. Both levels of a {@link TableIndex}
 * have this form: in the top level, the "blocks" are whole partitions. Immutable and thread-safe.
 *
 * <p>Between two blocks there is a <i>fence</i>: a key that is greater than all keys of the first
 * block, and not greater than any key of the second. In bytewise order it is a short separator
 * (Bayer and Unterauer, "Prefix B-Trees", 1977) just above the first block's last key, so that a
 * seek for a key between the blocks reads only the second one. With other comparators it is the
 * second block's first key.
 *
 * <p>A lookup is a binary search over one {@code long[]} with the fences' {@link KeyComparator#head
 * heads}. Only fences with the same head as the target are compared in full. The keys of a table
 * often share a prefix ("user:000012"), which would make all heads equal. In bytewise order, the
 * common prefix of all fences is therefore compared once, and the heads are taken from the bytes
 * after it.
 */
final class FenceIndex extends CacheEntry {
  /** The encoded size of a block's entry without its fence. */
  private static final int MIN_ENTRY_BYTES = 3;

  /** The approximate size of this object, of its arrays' headers, and of its place in the cache. */
  private static final int OBJECT_BYTES = 208;

  /** The memory for each block: its position, its head, the end of its fence, and one flag. */
  private static final int BYTES_PER_BLOCK = Long.BYTES + Long.BYTES + Integer.BYTES + 1;

  private final KeyComparator order;

  /** The position of each block in the file, and the end of the last one. */
  private final long[] positions;

  /**
   * The head of the fence before each block, without the common prefix. The first block has none.
   */
  private final long[] heads;

  /** All fences, concatenated, and the end of each. */
  private final byte[] fences;

  private final int[] ends;

  /** Whether each block begins with an older version of the last key in the previous block. */
  private final boolean[] continued;

  /** The length of the common prefix of all fences. */
  private final int prefixLength;

  private FenceIndex(
      KeyComparator order, long[] positions, byte[] fences, int[] ends, boolean[] continued) {
    this.order = order;
    this.positions = positions;
    this.fences = fences;
    this.ends = ends;
    this.continued = continued;
    int blocks = ends.length;
    prefixLength = KeyComparator.bytewise().equals(order) && blocks > 1 ? commonPrefix() : 0;
    heads = new long[blocks];
    for (int block = 1; block < blocks; block++) {
      int from = ends[block - 1] + prefixLength;
      heads[block] = order.head(fences, from, ends[block] - from);
    }
  }

  /**
   * Returns the length of the common prefix. Fences are sorted, so the first and the last determine
   * it.
   */
  private int commonPrefix() {
    int last = ends.length - 1;
    int mismatch = Arrays.mismatch(fences, ends[0], ends[1], fences, ends[last - 1], ends[last]);
    return mismatch < 0 ? ends[1] - ends[0] : mismatch;
  }

  /** Returns the number of data blocks. */
  int blocks() {
    return ends.length;
  }

  /**
   * Returns the position of a block in the file. For {@link #blocks()} it is the end of the last
   * block.
   */
  long position(int block) {
    return positions[block];
  }

  /** Returns the length of a block in the file. */
  int length(int block) {
    return (int) (positions[block + 1] - positions[block]);
  }

  /**
   * Finds the first block that may contain entries with a key. The table must have at least one
   * block.
   *
   * @param keyHead the key's head
   * @return the block's index
   */
  int find(byte[] key, int offset, int length, long keyHead) {
    long head = keyHead;
    if (prefixLength > 0) {
      // A key without the common prefix lies before or after all fences.
      int side =
          order.compare(key, offset, Math.min(length, prefixLength), fences, 0, prefixLength);
      if (side != 0) {
        return side < 0 ? 0 : blocks() - 1;
      }
      head = order.head(key, offset + prefixLength, length - prefixLength);
    }
    int block = lastFenceNotAfter(key, offset, length, head);
    while (heads[block] == head && continues(block, key, offset, length)) {
      block--;
    }
    return block;
  }

  /**
   * Returns the last block whose fence is not greater than a key, by binary search.
   *
   * <p>A branch on the result of each comparison would be mispredicted half of the time, so the
   * search calculates instead. Heads are unsigned. Without their lowest bit they are positive
   * numbers, whose difference cannot overflow. Shifting that difference right by 63 bits gives a
   * mask of ones if the fence is less than the key, and zero otherwise. If the remaining bits are
   * equal, which is rare, the keys are compared in full.
   */
  private int lastFenceNotAfter(byte[] key, int offset, int length, long head) {
    long keyBits = head >>> 1;
    int block = 0;
    int candidates = heads.length;
    while (candidates > 1) {
      int half = candidates >>> 1;
      long fenceBits = heads[block + half] >>> 1;
      if (fenceBits != keyBits) {
        int onesIfFenceIsLess = (int) ((fenceBits - keyBits) >> 63);
        block += half & onesIfFenceIsLess;
      } else if (compare(block + half, key, offset, length) <= 0) {
        block += half;
      }
      candidates -= half;
    }
    return block;
  }

  /**
   * Returns whether a block begins with the given key and the previous block ends with newer
   * entries of the same key.
   */
  boolean continues(int block, byte[] key, int offset, int length) {
    return block < continued.length && continued[block] && compare(block, key, offset, length) == 0;
  }

  private int compare(int block, byte[] key, int offset, int length) {
    int from = ends[block - 1];
    return order.compare(fences, from, ends[block] - from, key, offset, length);
  }

  @Override
  public int memoryBytes() {
    return OBJECT_BYTES + BYTES_PER_BLOCK * blocks() + fences.length;
  }

  static FenceIndex read(ByteSource in, long firstPosition, KeyComparator order) {
    int blocks = in.readCount();
    long[] positions = new long[blocks + 1];
    positions[0] = firstPosition;
    int[] ends = new int[blocks];
    boolean[] continued = new boolean[blocks];
    ByteSink fences = new ByteSink(Math.max(0, in.remaining() - MIN_ENTRY_BYTES * blocks));
    for (int block = 0; block < blocks; block++) {
      continued[block] = in.readByte() != 0;
      int length = in.readCount();
      in.readInto(fences, length);
      ends[block] = fences.size();
      positions[block + 1] = positions[block] + in.readVarint();
    }
    if (blocks > 0 && (ends[0] != 0 || continued[0])) {
      throw new CorruptionException("the first block has a fence of " + ends[0] + " bytes");
    }
    return new FenceIndex(order, positions, fences.array(), ends, continued);
  }

  /** Builds the index while the blocks are written. */
  static final class Builder {
    private final ByteSink blocks = new ByteSink(256);
    private int count;

    /**
     * Begins a block.
     *
     * @param continued whether its first key is the last key of the previous block
     * @param fence the fence before it, which is ignored for the first block
     */
    void begin(boolean continued, ByteSink fence) {
      int length = count == 0 ? 0 : fence.size();
      blocks.putByte(count > 0 && continued ? 1 : 0);
      blocks.putVarint(length);
      blocks.put(fence.array(), 0, length);
    }

    /** Ends the block, which has the given length in the file. */
    void end(long length) {
      blocks.putVarint(length);
      count++;
    }

    int count() {
      return count;
    }

    /** Encodes the index and starts the next one. */
    void finish(ByteSink out) {
      out.putVarint(count);
      out.put(blocks.array(), 0, blocks.size());
      blocks.truncate(0);
      count = 0;
    }
  }
}
