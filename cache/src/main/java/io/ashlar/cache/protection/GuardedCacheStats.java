package io.ashlar.cache.protection;

/**
 * The outcomes of the requests to a {@link GuardedCache}. Each request is counted in exactly one of
 * the first six components. {@code loads} and {@code loadFailures} also include background loads.
 * The counts are exact once the threads that use the cache have paused.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param fresh served with a fresh value
 * @param stale served with a stale value while it is refreshed
 * @param staleOnError served with a stale value because the load failed
 * @param absent served with null because the key's absence was cached
 * @param impossible served with null because the key cannot exist
 * @param waited served by a load, either their own or one they joined, whatever its outcome
 * @param loads loads, including background loads
 * @param loadFailures loads that failed
 */
public record GuardedCacheStats(
    long fresh,
    long stale,
    long staleOnError,
    long absent,
    long impossible,
    long waited,
    long loads,
    long loadFailures) {
  /**
   * Returns the number of requests.
   *
   * @return the sum of all components except {@code loads} and {@code loadFailures}
   */
  public long requests() {
    return fresh + stale + staleOnError + absent + impossible + waited;
  }
}
