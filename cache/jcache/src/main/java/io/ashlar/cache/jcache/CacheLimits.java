package io.ashlar.cache.jcache;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The size and the expiration times of one cache. A time is null if it is not limited.
 *
 * @param maximumSize the number of entries, or {@link Long#MAX_VALUE}
 */
record CacheLimits(
    long maximumSize, @Nullable Duration expireAfterWrite, @Nullable Duration expireAfterAccess) {
  /**
   * Shortens the lifetime that an expiry policy has chosen to what is left of the time after the
   * write.
   */
  Duration cap(ExpiringValue<?> held) {
    if (expireAfterWrite == null) {
      return held.lifetime();
    }
    Duration left = expireAfterWrite.minusNanos(System.nanoTime() - held.writtenNanos());
    return held.lifetime().compareTo(left) < 0 ? held.lifetime() : left;
  }
}
