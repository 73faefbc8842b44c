package io.ashlar.sharding;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The result of a call of a {@link Rebalancer}.
 *
 * @param buckets the number of buckets
 * @param rows their rows, when the checksums were compared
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
