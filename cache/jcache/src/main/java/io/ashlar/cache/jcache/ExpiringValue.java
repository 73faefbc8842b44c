package io.ashlar.cache.jcache;

import java.time.Duration;

/** A value as it is stored, and the lifetime it was given when it was written or last used. */
record ExpiringValue<V>(V value, Duration lifetime, long sinceNanos) {
  ExpiringValue(V value, Duration lifetime) {
    this(value, lifetime, System.nanoTime());
  }

  /** Returns the rest of the lifetime, which is zero or negative if the value has expired. */
  Duration remainingLifetime() {
    return lifetime.minusNanos(System.nanoTime() - sinceNanos);
  }
}
