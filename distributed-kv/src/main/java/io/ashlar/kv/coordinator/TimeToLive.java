package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.version.Cell;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time to live of a write: a positive number of milliseconds, or one of two special values. A
 * bucket that has been opened with a time to live accepts only values that state their expiry.
 */
public final class TimeToLive {
  /** The caller has said nothing about the expiry. */
  public static final long UNSTATED = 0;

  /** The caller has chosen the expiry that the cell has, which can be none. */
  public static final long AS_IN_CELL = -1;

  /**
   * From this length on, a time to live counts as unlimited, so that its expiry in milliseconds
   * cannot overflow.
   */
  private static final long UNLIMITED_SECONDS = Long.MAX_VALUE / 2_000;

  private TimeToLive() {}

  /** Converts a duration, or null if the caller has given none. */
  public static long millisOf(@Nullable Duration duration) {
    if (duration == null) {
      return UNSTATED;
    }
    return duration.toSeconds() >= UNLIMITED_SECONDS ? AS_IN_CELL : duration.toMillis();
  }

  /** Rejects a value that would never expire by mistake. */
  static void requireStated(long millis, Cell cell, BucketDefinition bucket) {
    if (millis == UNSTATED && !cell.isTombstone() && bucket.hasTimeToLive()) {
      throw new KvException(
          "a write to %s had no effect, because the bucket has a time to live, and this value would never expire: open the bucket with BucketOptions.withTimeToLive, or pass a duration, which may be ChronoUnit.FOREVER.getDuration(). The tool's option is --time-to-live. After a rollback, lift this rule with KvStore.liftTimeToLive, or with the tool's command lift-time-to-live"
              .formatted(bucket.name()));
    }
  }
}
