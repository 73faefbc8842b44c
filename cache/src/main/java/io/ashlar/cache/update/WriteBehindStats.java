package io.ashlar.cache.update;

/**
 * A snapshot of the statistics of a {@link WriteBehindCache}. All counts are taken at one instant.
 *
 * @param changes puts and removals that were accepted
 * @param coalesced accepted changes that replaced an older, unwritten change of their key
 * @param calls calls of the {@link StoreWriter}
 * @param failedCalls calls that failed
 * @param written changes that the store has acknowledged
 * @param deadLettered changes abandoned after their last attempt failed
 * @param dirty keys whose latest change is currently not written
 */
public record WriteBehindStats(
    long changes,
    long coalesced,
    long calls,
    long failedCalls,
    long written,
    long deadLettered,
    int dirty) {}
