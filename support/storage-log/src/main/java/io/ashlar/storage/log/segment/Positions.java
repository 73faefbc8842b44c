package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.record.SegmentHeader;

/** The operations on a {@link LogPosition} that only the log itself needs. */
public final class Positions {
  private Positions() {}

  /** Returns the position of a byte in a segment. */
  public static long of(long segment, long offset) {
    return LogPosition.startOf(segment) | offset;
  }

  /** Returns whether a position lies before the first record of its segment. */
  public static boolean beginsSegment(long position) {
    long offset = LogPosition.offset(position);
    return offset == 0 || offset == SegmentHeader.END;
  }

  static void requireNotNegative(long position) {
    if (position < 0) {
      throw new IllegalArgumentException("position=" + position + ", must be >= 0");
    }
  }
}
