package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.spi.KeyComparator;
import org.jspecify.annotations.Nullable;

/**
 * The accumulated result of a manifest's edits. Immutable.
 *
 * @param version the files that belong to the store
 * @param comparatorName the name of the store's comparator
 * @param mergeOperatorName the name of its merge operator, or null if it never had one
 * @param logNumber the oldest log segment with writes that are not in tables yet
 * @param nextFileNumber a number above those of all files
 * @param lastSequence the last sequence number of a write that is in a table
 * @param logEnd the position up to which the log is known to be durable, or 0 if it was never
 *     synced
 */
public record ManifestState(
    Version version,
    @Nullable String comparatorName,
    @Nullable String mergeOperatorName,
    long logNumber,
    long nextFileNumber,
    long lastSequence,
    long logEnd) {

  static ManifestState empty(KeyComparator order) {
    return new ManifestState(
        Version.empty(Version.LEVELS, order),
        /* comparatorName= */ null,
        /* mergeOperatorName= */ null,
        /* logNumber= */ 0,
        /* nextFileNumber= */ 1,
        /* lastSequence= */ 0,
        /* logEnd= */ 0);
  }

  ManifestState apply(VersionEdit edit) {
    return new ManifestState(
        version.apply(edit),
        edit.comparatorName() == null ? comparatorName : edit.comparatorName(),
        edit.mergeOperatorName() == null ? mergeOperatorName : edit.mergeOperatorName(),
        edit.logNumber().orElse(logNumber),
        edit.nextFileNumber().orElse(nextFileNumber),
        edit.lastSequence().orElse(lastSequence),
        edit.logEnd().orElse(logEnd));
  }

  /** Returns a single edit that contains the complete state. */
  VersionEdit toEdit() {
    VersionEdit.Builder edit =
        VersionEdit.builder()
            .logNumber(logNumber)
            .nextFileNumber(nextFileNumber)
            .lastSequence(lastSequence)
            .logEnd(logEnd);
    if (comparatorName != null) {
      edit.comparatorName(comparatorName);
    }
    if (mergeOperatorName != null) {
      edit.mergeOperatorName(mergeOperatorName);
    }
    for (int level = 0; level < version.levels(); level++) {
      for (FileMetadata file : version.level(level)) {
        edit.added(level, file);
      }
    }
    return edit.build();
  }
}
