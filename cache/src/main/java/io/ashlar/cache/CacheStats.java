package io.ashlar.cache;

/**
 * A snapshot of a cache's statistics since it was built. Counts never decrease.
 *
 * <p>Each {@link Cache#getIfPresent} and {@link Cache#get} counts as exactly one hit or one miss,
 * so {@code hits + misses} is the number of requests. A {@code get} that waited for another
 * thread's load is a miss without a load of its own.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param hits requests that found a value
 * @param misses requests that found none
 * @param puts values given to the cache to store, by {@link Cache#put} or by a load
 * @param loadSuccesses loads whose loader returned, even if it returned null
 * @param loadFailures loads whose loader (or the weigher of its result) threw
 * @param totalLoadNanos total time spent in loaders, in nanoseconds
 * @param evictions entries removed with a cause for which {@link RemovalCause#wasEvicted} is true
 * @param evictedWeight the total weight of the evicted entries; equals {@code evictions} without a
 *     weigher
 */
public record CacheStats(
    long hits,
    long misses,
    long puts,
    long loadSuccesses,
    long loadFailures,
    long totalLoadNanos,
    long evictions,
    long evictedWeight) {

  /**
   * Returns the number of requests.
   *
   * @return hits plus misses
   */
  public long requests() {
    return hits + misses;
  }

  /** {@return the fraction of requests that were hits, from 0 to 1; 1 if there were no requests} */
  public double hitRate() {
    long requests = requests();
    return requests == 0 ? 1.0 : (double) hits / requests;
  }
}
