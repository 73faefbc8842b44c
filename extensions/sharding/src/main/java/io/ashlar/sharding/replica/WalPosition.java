package io.ashlar.sharding.replica;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A point in the history of a PostgreSQL cluster. As a string, it can travel in a header or a
 * cookie, so that another service reads what this one has written.
 *
 * @param system the cluster's system identifier
 * @param timeline grows with each promotion
 * @param lsn the offset in the write-ahead log
 */
public record WalPosition(long system, int timeline, long lsn) implements Comparable<WalPosition> {
  /** The position of a caller that has committed nothing. */
  public static final WalPosition NONE = new WalPosition(0, 0, 0);

  private static final Pattern FORMAT =
      Pattern.compile("([0-9a-f]{1,16})-([0-9a-f]{1,7})-([0-9a-f]{1,15})");

  /**
   * Reads the result of {@link #toString}.
   *
   * @param token the string
   * @return the position
   * @throws IllegalArgumentException if the string is not a valid position
   */
  public static WalPosition parse(String token) {
    Matcher parts = FORMAT.matcher(token);
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + token + "' is not the string of a WalPosition");
    }
    return new WalPosition(
        Long.parseUnsignedLong(parts.group(1), 16),
        Integer.parseInt(parts.group(2), 16),
        Long.parseLong(parts.group(3), 16));
  }

  /**
   * Compares by timeline, and then by offset.
   *
   * @param other a position in the same cluster
   * @return negative if this one is earlier
   */
  @Override
  public int compareTo(WalPosition other) {
    return timeline != other.timeline
        ? Integer.compare(timeline, other.timeline)
        : Long.compare(lsn, other.lsn);
  }

  /** {@return the token: three hexadecimal numbers with hyphens} */
  @Override
  public String toString() {
    return "%x-%x-%x".formatted(system, timeline, lsn);
  }
}
