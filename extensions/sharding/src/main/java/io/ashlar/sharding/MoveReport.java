package io.ashlar.sharding;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Summarizes the work of one {@link Rebalancer} call.
 *
 * @param buckets the number of buckets that were moved
 * @param rows the number of rows in those buckets when their checksums were compared
 * @param longestPause the longest time for which writes to a bucket were blocked
 */
public record MoveReport(int buckets, long rows, Duration longestPause) {
  static final MoveReport NONE = new MoveReport(0, 0, Duration.ZERO);

  MoveReport plus(MoveReport other) {
    return new MoveReport(
        buckets + other.buckets,
        rows + other.rows,
        Collections.max(List.of(longestPause, other.longestPause)));
  }
}
