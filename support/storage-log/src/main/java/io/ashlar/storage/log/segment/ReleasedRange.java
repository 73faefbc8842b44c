package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.StorageException;

/**
 * The part of a log that has been released.
 *
 * @param below the first segment that is kept
 * @param end the end of the last released record. A reader at or after it has missed nothing
 */
public record ReleasedRange(long below, long end) {
  /**
   * Returns a range that covers all segments before the given one, for use when the end of their
   * last record is unknown.
   */
  static ReleasedRange before(long segment) {
    return new ReleasedRange(segment, Positions.of(segment, 0));
  }

  /** Returns the position before the oldest record that is kept. */
  public long start() {
    return Positions.of(below, 0);
  }

  /** Throws an exception if a record after a position was released. */
  public void requireKept(long position) {
    if (position < end) {
      throw new StorageException(
          "the records after "
              + LogPosition.describe(position)
              + " were released; position 0 begins with the oldest record that is kept",
          null);
    }
  }
}
