package io.ashlar.raft.map;

import io.ashlar.raft.wire.Request;
import java.time.Duration;

/**
 * The limits of the map. They are constants, because all members must reject the same commands.
 * Together they ensure that every accepted entry fits into one response to an outside client.
 */
final class MapLimits {
  static final int MAX_KEY_LENGTH = 2_048;
  static final int MAX_VALUE_BYTES = 990_000;

  /** Applies to the conditions and to each branch of a transaction. */
  static final int MAX_OPERATIONS = 1_024;

  /** The maximum size of the entries in one result, which leaves space for its header. */
  static final int MAX_RESULT_BYTES = Request.MAX_CLIENT_BYTES - 64;

  static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(366);
  static final int MAX_LISTED_LEASES = 10_000;
  static final long DEFAULT_QUOTA_BYTES = 32 << 20;

  /** Thrown to reject a command before it has changed anything. */
  static final class Violation extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    final MapFormat.Verdict verdict;

    Violation(MapFormat.Verdict verdict, String message) {
      super(message);
      this.verdict = verdict;
    }
  }

  private MapLimits() {}

  /** Throws a {@link Violation} unless a number is from zero to a maximum. */
  static void require(String subject, long actual, long max) {
    if (actual < 0 || actual > max) {
      throw new Violation(
          MapFormat.Verdict.OVER_LIMIT,
          subject + " is " + actual + ", must be from 0 to " + max + "; nothing was changed");
    }
  }
}
