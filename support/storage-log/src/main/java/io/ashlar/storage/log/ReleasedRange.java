package io.ashlar.storage.log;

/**
 * The part of a log that has been released.
 *
 * @param below the first segment that is kept
 * @param end the end of the last released record. A reader at or after it has missed nothing
 */
record ReleasedRange(long below, long end) {
  /** Returns the release of all segments before one, whose records are unknown. */
  static ReleasedRange before(long segment) {
    return new ReleasedRange(segment, LogPosition.of(segment, 0));
  }

  /** Returns the position before the oldest record that is kept. */
  long start() {
    return LogPosition.of(below, 0);
  }

  /** Throws an exception if a record after a position was released. */
  void requireKept(long position) {
    if (position < end) {
      throw new StorageException(
          "the records after "
              + LogPosition.describe(position)
              + " were released; position 0 begins with the oldest record that is kept",
          null);
    }
  }
}
