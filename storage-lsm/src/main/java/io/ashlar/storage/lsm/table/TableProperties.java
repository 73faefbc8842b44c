package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import java.nio.charset.StandardCharsets;

/**
 * Statistics about a table's content. The arrays must not be modified.
 *
 * @param smallest the first user key of an entry or range tombstone, or empty if there is none
 * @param largest the last user key of an entry, or the end of the last range tombstone
 * @param largestExcluded whether {@code largest} is the end of a range tombstone, which is
 *     exclusive
 * @param smallestSequence the sequence number of the oldest entry or range tombstone
 * @param largestSequence the sequence number of the newest one
 * @param entries the number of entries, including tombstones but not range tombstones
 * @param tombstones the number of tombstones among the entries
 * @param rangeTombstones the number of range tombstones
 * @param keys the number of distinct keys among the entries
 * @param keyBytes the total length of the entries' keys
 * @param valueBytes the total length of the entries' values
 * @param dataBytes the size of the entries in the file
 * @param lastExpiryMillis the latest {@linkplain SampledEntry#expiryMillis expiry time} of any
 *     entry
 * @param comparatorName the name of the comparator
 * @param prefixRuleName the name of the rule whose prefixes are in the filter, or empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by the store's comparator only.
public record TableProperties(
    byte[] smallest,
    byte[] largest,
    boolean largestExcluded,
    long smallestSequence,
    long largestSequence,
    long entries,
    long tombstones,
    long rangeTombstones,
    long keys,
    long keyBytes,
    long valueBytes,
    long dataBytes,
    long lastExpiryMillis,
    String comparatorName,
    String prefixRuleName) {

  void write(ByteSink out) {
    out.putLengthPrefixed(smallest);
    out.putLengthPrefixed(largest);
    out.putByte(largestExcluded ? 1 : 0);
    out.putVarint(smallestSequence);
    out.putVarint(largestSequence);
    out.putVarint(entries);
    out.putVarint(tombstones);
    out.putVarint(rangeTombstones);
    out.putVarint(keys);
    out.putVarint(keyBytes);
    out.putVarint(valueBytes);
    out.putVarint(dataBytes);
    out.putLong(lastExpiryMillis);
    out.putLengthPrefixed(comparatorName.getBytes(StandardCharsets.UTF_8));
    out.putLengthPrefixed(prefixRuleName.getBytes(StandardCharsets.UTF_8));
  }

  static TableProperties read(ByteSource in) {
    TableProperties read =
        new TableProperties(
            in.readLengthPrefixed(),
            in.readLengthPrefixed(),
            in.readByte() != 0,
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readVarint(),
            in.readLong(),
            new String(in.readLengthPrefixed(), StandardCharsets.UTF_8),
            new String(in.readLengthPrefixed(), StandardCharsets.UTF_8));
    if (in.remaining() > 0) {
      throw new CorruptionException("properties continue after byte " + in.position());
    }
    return read;
  }
}
