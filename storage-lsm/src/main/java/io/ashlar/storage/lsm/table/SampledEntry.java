package io.ashlar.storage.lsm.table;

/**
 * One entry of a table's random sample, without its value. Each sampled entry stands for an equal
 * share of the table's bytes, so the store can estimate from the sample how much of a table is
 * dead.
 *
 * @param key the entry's key, which must not be modified
 * @param sequence its sequence number
 * @param expiryMillis the time from which it has no value, in milliseconds since 1970: {@link
 *     Long#MAX_VALUE} if it never expires, and {@link Long#MIN_VALUE} for a tombstone
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record SampledEntry(byte[] key, long sequence, long expiryMillis) {
  /** Returns whether the entry is a tombstone. */
  public boolean isTombstone() {
    return expiryMillis == Long.MIN_VALUE;
  }
}
