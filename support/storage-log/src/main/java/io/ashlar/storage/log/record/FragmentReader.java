package io.ashlar.storage.log.record;

import static io.ashlar.storage.log.record.LogLayout.BLOCK_BYTES;
import static io.ashlar.storage.log.record.LogLayout.HEADER_BYTES;

import io.ashlar.storage.log.file.ReadableFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Finds the valid fragments of a file. A fragment is valid if it belongs to this file, lies at its
 * original offset, and has every byte as it was written. Holds one block in memory, whatever length
 * a corrupted header claims. Not thread-safe.
 */
final class FragmentReader {
  private final ReadableFile file;
  private final int number;
  private final long size;
  private final CRC32C checksum = new CRC32C();

  /** The fragment's offset in the file, encoded as the first input of its checksum. */
  private final byte[] encodedOffset = new byte[Integer.BYTES];

  /** The block at {@link #blockStart}; the last one of a file may be short. */
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);

  private long blockStart = -1;

  /**
   * This field and the next three describe the last fragment for which {@link #read} returned true.
   */
  private int type;

  private int from;
  private int length;
  private long synced;

  FragmentReader(ReadableFile file, long number) {
    this.file = file;
    this.number = (int) number;
    size = file.size();
  }

  /**
   * Reads the fragment at an offset where one can begin. Returns false if there is no valid
   * fragment.
   */
  boolean read(long offset) {
    int at = load(offset);
    if (block.limit() - at < HEADER_BYTES
        || block.getInt(at + LogLayout.NUMBER) != number
        || !isType(block.get(at + LogLayout.TYPE))) {
      return false;
    }
    type = block.get(at + LogLayout.TYPE);
    length = block.getShort(at + LogLayout.LENGTH) & 0xFFFF;
    from = at + HEADER_BYTES;
    synced = block.getInt(at + LogLayout.SYNCED) & 0xFFFF_FFFFL;
    return length <= block.limit() - from && block.getInt(at) == checksum(offset, at);
  }

  private static boolean isType(int type) {
    return type >= LogLayout.FULL && type <= LogLayout.NOTE;
  }

  private int checksum(long offset, int at) {
    ByteBuffer.wrap(encodedOffset).putInt((int) offset);
    checksum.reset();
    checksum.update(encodedOffset, 0, encodedOffset.length);
    checksum.update(block.array(), at + LogLayout.LENGTH, HEADER_BYTES - LogLayout.LENGTH + length);
    return LogLayout.mask((int) checksum.getValue());
  }

  /** Loads the block that contains an offset, and returns the offset within that block. */
  private int load(long offset) {
    long start = offset - offset % BLOCK_BYTES;
    if (start != blockStart) {
      int bytes = Math.clamp(size - start, 0, BLOCK_BYTES);
      blockStart = -1;
      block.clear().limit(bytes);
      file.read(start, block.array(), 0, bytes);
      blockStart = start;
    }
    return (int) (offset - start);
  }

  /** Returns whether a terminator or the end of the file is at an offset. */
  boolean isEnd(long offset) {
    int at = load(offset);
    int end = Math.min(block.limit(), at + HEADER_BYTES);
    for (int i = at; i < end; i++) {
      if (block.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Finds and reads the first valid fragment that begins at or after an offset, at any byte.
   *
   * @return the offset at which it begins, or -1 if there is none
   */
  long find(long offset) {
    for (long at = offset; at < size; at++) {
      int begin = load(at);
      int end = block.limit() - HEADER_BYTES;
      while (begin <= end && block.getInt(begin + LogLayout.NUMBER) != number) {
        begin++;
      }
      at = blockStart + begin;
      if (begin > end) {
        at = blockStart + BLOCK_BYTES - 1;
      } else if (read(at)) {
        return at;
      }
    }
    return -1;
  }

  int type() {
    return type;
  }

  /** Returns the file offset at which the fragment ends. */
  long end() {
    return blockStart + from + length;
  }

  /** Returns the offset up to which the file was durable when the fragment was written. */
  long synced() {
    return synced;
  }

  /** Returns the block that contains the fragment. It is overwritten when another block is read. */
  byte[] bytes() {
    return block.array();
  }

  /** Returns the index in {@link #bytes()} at which the payload begins. */
  int from() {
    return from;
  }

  int length() {
    return length;
  }
}
