package io.ashlar.storage.log.record;

/**
 * The layout of a file of records. Numbers are big-endian. Each fragment has a header of {@link
 * #HEADER_BYTES} and lies within one block of {@link #BLOCK_BYTES}. If a block has no more than a
 * header's length left, the rest is filled with zeros and the next fragment begins in the next
 * block.
 */
public final class LogLayout {
  public static final int BLOCK_BYTES = 1 << 15;

  /**
   * Masked CRC-32C of the fragment's offset in the file, the rest of the header, and the payload.
   */
  public static final int CHECKSUM = 0;

  /** Length of the payload in bytes, as an unsigned short. */
  public static final int LENGTH = 4;

  public static final int TYPE = 6;

  /**
   * The lower 32 bits of the file's number. It identifies the stale fragments that a reused file
   * still contains from its earlier use.
   */
  public static final int NUMBER = 7;

  /**
   * The offset up to which this file was durable when the fragment was written, or 0. If it is
   * above 0, all earlier segments were durable as well.
   */
  public static final int SYNCED = 11;

  public static final int HEADER_BYTES = 15;

  /** Not a fragment: a header of zeros marks the end of the written data. */
  public static final int NOTHING = 0;

  /** A whole record. */
  public static final int FULL = 1;

  /** The first fragment of a record that spans blocks. MIDDLE and LAST fragments follow it. */
  public static final int FIRST = 2;

  public static final int MIDDLE = 3;
  public static final int LAST = 4;

  /**
   * Not part of a record: a segment's header ({@link SegmentHeader}), or a marker without a
   * payload.
   */
  public static final int NOTE = 5;

  /** The size limit of a file, because offsets have 32 bits. */
  public static final long LARGEST_FILE = (1L << 32) - 1;

  private LogLayout() {}

  /** Returns the first offset, at or after the given one, at which a fragment can begin. */
  public static long fragmentAt(long offset) {
    int left = BLOCK_BYTES - (int) (offset % BLOCK_BYTES);
    return left <= HEADER_BYTES ? offset + left : offset;
  }

  /**
   * Returns an upper bound for the end of a record that begins at an offset, including the
   * terminator after it.
   */
  public static long latestEnd(long offset, int length) {
    int fragments = length / (BLOCK_BYTES - HEADER_BYTES) + 2;
    return offset + length + (long) HEADER_BYTES * (fragments + 3);
  }

  /**
   * Masks a checksum, as LevelDB does. A CRC over bytes that include their own CRC is a constant,
   * and logs that contain logs are common.
   */
  public static int mask(int checksum) {
    return Integer.rotateRight(checksum, 15) + 0xA282EAD8;
  }
}
