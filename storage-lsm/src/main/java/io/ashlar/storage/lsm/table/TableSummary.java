package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;

/**
 * A summary of a finished table, for the manifest.
 *
 * @param properties statistics about its content
 * @param sizeBytes the size of its file
 * @param uniqueId the id with which it was written
 * @param checksum the CRC-32C of the whole file
 */
public record TableSummary(
    TableProperties properties, long sizeBytes, long uniqueId, long checksum) {
  /** Returns the metadata of the table, whose file has the given number. */
  public FileMetadata metadata(long number) {
    return new FileMetadata(
        number,
        sizeBytes,
        new KeyRange(properties.smallest(), properties.largest(), properties.largestExcluded()),
        properties.smallestSequence(),
        properties.largestSequence(),
        properties.entries(),
        properties.tombstones(),
        properties.rangeTombstones(),
        uniqueId,
        checksum);
  }
}
