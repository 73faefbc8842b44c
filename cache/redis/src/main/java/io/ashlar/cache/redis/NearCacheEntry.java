package io.ashlar.cache.redis;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A placeholder for a value in the local cache. It is stored empty, and the value is shown once it
 * is certain that the key was not invalidated meanwhile.
 */
final class NearCacheEntry<V> {
  /**
   * The approximate memory of an entry, excluding its value. It also gives empty values a weight,
   * so that they can be evicted.
   */
  private static final int OVERHEAD_BYTES = 100;

  private final long lifetimeNanos;
  private final int encodedBytes;

  /** Written once, by the thread that created the placeholder. */
  private volatile @Nullable V value;

  NearCacheEntry(long lifetimeNanos, int encodedBytes) {
    this.encodedBytes = encodedBytes;
    this.lifetimeNanos = lifetimeNanos;
  }

  void show(V shown) {
    value = shown;
  }

  @Nullable V value() {
    return value;
  }

  Duration ttl() {
    return Duration.ofNanos(lifetimeNanos);
  }

  int weight() {
    return OVERHEAD_BYTES + encodedBytes;
  }
}
