package io.ashlar.cache.jcache;

import java.time.Duration;

/**
 * A value as it is stored, and the lifetime it was given when it was written or last used.
 *
 * @param sinceNanos when that lifetime began
 * @param writtenNanos when the value was written
 */
record ExpiringValue<V>(V value, Duration lifetime, long sinceNanos, long writtenNanos) {
  ExpiringValue(V value, Duration lifetime, long nowNanos) {
    this(value, lifetime, nowNanos, nowNanos);
  }

  /** Returns the same value with the lifetime that a read has given it. */
  ExpiringValue<V> afterRead(Duration newLifetime, long nowNanos) {
    return new ExpiringValue<>(value, newLifetime, nowNanos, writtenNanos);
  }

  /** Returns the rest of the lifetime, which is zero or negative if the value has expired. */
  Duration lifetimeLeftAt(long nowNanos) {
    return lifetime.minusNanos(nowNanos - sinceNanos);
  }
}
