package io.ashlar.storage.btree;

import io.ashlar.storage.log.Timing;

/**
 * The statistics of a store. Counts begin when it is opened, unless noted. While other threads use
 * the store, the values are not from exactly the same moment.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param commits committed transactions with at least one write
 * @param conflicts transactions that failed validation
 * @param exclusiveRuns transactions that ran exclusively after three conflicts
 * @param checkpoints checkpoints since the store was created
 * @param recoveredCommits commits that were replayed from the log when the store was opened
 * @param openReaders open snapshots and transactions. If this grows steadily, some are not closed
 * @param cleanBytes memory of the pages that are also in the file
 * @param dirtyBytes memory of the pages that the next checkpoint writes
 * @param fileBytes the size of the data file
 * @param freeBytes the part of the data file that can be reused
 * @param oldVersionBytes the size of replaced pages that open readers or the last checkpoint still
 *     reference
 * @param logBytes the size of the log records written since the last checkpoint
 * @param pagesRead pages read from the file, mostly cache misses
 * @param pagesWritten pages written to the file
 * @param isWritable false if the store was opened read-only, has failed, or is closed
 * @param commitTiming the {@code commits}, including their waits for other commits, checkpoints and
 *     the fsync, but not the transaction's own code
 * @param checkpointTiming the checkpoints since the store was opened
 * @param fsyncTiming the fsyncs of the log, each of which may serve several commits
 */
public record BTreeStats(
    long commits,
    long conflicts,
    long exclusiveRuns,
    long checkpoints,
    long recoveredCommits,
    long openReaders,
    long cleanBytes,
    long dirtyBytes,
    long fileBytes,
    long freeBytes,
    long oldVersionBytes,
    long logBytes,
    long pagesRead,
    long pagesWritten,
    boolean isWritable,
    Timing commitTiming,
    Timing checkpointTiming,
    Timing fsyncTiming) {}
