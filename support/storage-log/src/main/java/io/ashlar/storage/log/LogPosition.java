package io.ashlar.storage.log;

/**
 * Converts between log positions and segment numbers. A position is a {@code long} that increases
 * with each record. Its upper 32 bits hold the segment number, and its lower 32 bits hold the
 * offset within that segment.
 */
public final class LogPosition {
  private LogPosition() {}

  /**
   * {@return the position at which a segment begins}
   *
   * @param segment the segment's number
   */
  public static long startOf(long segment) {
    return segment << 32;
  }

  /**
   * {@return the segment of a position}
   *
   * @param position a position in a log
   */
  public static long segment(long position) {
    return position >>> 32;
  }

  /**
   * Returns the offset of a position within its segment.
   *
   * @param position a position in a log
   * @return the number of bytes from the beginning of the file
   */
  public static long offset(long position) {
    return position & 0xFFFF_FFFFL;
  }

  /**
   * Formats a position for messages.
   *
   * @param position a position in a log
   * @return for example {@code byte 4711 of segment 2}
   */
  public static String describe(long position) {
    return "byte " + offset(position) + " of segment " + segment(position);
  }
}
