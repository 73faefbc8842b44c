package io.ashlar.storage.lsm;

/**
 * A rough estimate of what a key range contains: see {@link LsmStore#estimate}.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param bytes the size on disk
 * @param entries the number of entries
 */
public record RangeEstimate(long bytes, long entries) {}
