package io.ashlar.cache.redis;

/**
 * A snapshot of the statistics of a {@link TieredCache} since it was built. Counts never decrease.
 *
 * @param localHits requests served by a copy in this process
 * @param remoteHits requests for which the remote level had a value
 * @param remoteMisses requests for which the remote level had no value
 * @param remoteFailures failed reads and writes of the remote level
 * @param invalidations key invalidations reported by the remote level, which can include this
 *     process's own writes
 * @param flushes times when all copies were dropped because any of them might have been outdated
 */
public record TierStats(
    long localHits,
    long remoteHits,
    long remoteMisses,
    long remoteFailures,
    long invalidations,
    long flushes) {}
