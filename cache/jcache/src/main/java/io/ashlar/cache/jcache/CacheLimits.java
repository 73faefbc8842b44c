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
  /** Returns whether each write extends the life of an entry, whatever the expiry policy says. */
  boolean renewOnWrite() {
    return expireAfterWrite != null || expireAfterAccess != null;
  }

  /**
   * Returns the lifetime that the expiry policy has chosen, capped at the remainder of {@code
   * expireAfterWrite}.
   */
  Duration cap(ExpiringValue<?> stored) {
    if (expireAfterWrite == null) {
      return stored.lifetime();
    }
    Duration left = expireAfterWrite.minusNanos(System.nanoTime() - stored.writtenNanos());
    return stored.lifetime().compareTo(left) < 0 ? stored.lifetime() : left;
  }
}
