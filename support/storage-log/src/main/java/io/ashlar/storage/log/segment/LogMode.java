package io.ashlar.storage.log.segment;

import static java.util.stream.Collectors.toMap;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The duties that a {@link SegmentedLog} either performs itself or leaves to its store. */
sealed interface LogMode extends AutoCloseable permits StandaloneMode, ManifestMode, EmbeddedMode {
  /** Returns what earlier runs have released, given the oldest segment that has a file. */
  default ReleasedRange releasedAtOpening(long oldestSegment) {
    return ReleasedRange.before(oldestSegment);
  }

  /** Returns, by segment, a position at or after the last record that earlier runs wrote there. */
  default Map<Long, Long> lastRecordsOf(Collection<Long> inherited) {
    // A store has replayed these segments, so the log does not know where their records end.
    return inherited.stream()
        .collect(toMap(number -> number, number -> LogPosition.startOf(number + 1)));
  }

  /** Durably stores the segment with which the next recovery begins, unless a store does. */
  default void recordRelease(ReleasedRange released) {}

  /** Records that a position is durable, so that recovery detects a log that ends before it. */
  void recordDurable(long position);

  /** Returns whether a roll keeps the current segment if it has no record. */
  boolean reusesEmptySegment();

  /**
   * Returns whether a new segment doubles up to its step, instead of beginning with a whole one.
   */
  default boolean doublesSmallSegments() {
    return false;
  }

  /**
   * Returns whether the log keeps a reserve, allocates space before each append, and frees its
   * spares when the disk is full. Otherwise its owner decides when to do that.
   */
  boolean managesDiskSpace();

  /**
   * Sets aside the space for one more segment, if the log keeps a reserve and the disk allows it.
   */
  default void replenishReserve(SegmentFiles files) {
    if (managesDiskSpace()) {
      files.replenishReserve();
    }
  }

  /** Throws an exception if the log needs a reserve, and the disk has no space for it. */
  default void requireReserve(SegmentFiles files) {
    if (managesDiskSpace()) {
      files.requireReserve();
    }
  }

  /** Opens a segment in the reserve, or returns null if the log has none. */
  default @Nullable Segment openReserve(
      SegmentFiles files, long number, LogOptions options, ByteBuffer gathered) {
    return managesDiskSpace() ? files.openReserve(number, options, gathered) : null;
  }

  /** Unlocks the directory if the log owns it. */
  @Override
  void close();
}
