package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.LogOptions;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The duties that a {@link SegmentedLog} either performs itself or leaves to its store. */
sealed interface LogMode extends AutoCloseable permits StandaloneMode, EmbeddedMode {
  /** Returns what earlier runs have released, given the oldest segment that has a file. */
  ReleasedRange releasedAtOpening(long oldestSegment);

  /** Returns, by segment, a position at or after the last record that earlier runs wrote there. */
  Map<Long, Long> lastRecordsOf(Collection<Long> inherited);

  /** Durably stores the segment with which the next recovery begins. */
  void recordRelease(ReleasedRange released);

  /** Records that a position is durable, so that recovery detects a log that ends before it. */
  void recordDurable(long position);

  /** Returns whether a roll keeps the current segment if it has no record. */
  boolean reusesEmptySegment();

  /**
   * Returns whether the log allocates space before each append, and frees its spares when the disk
   * is full. Otherwise its owner decides when to do that.
   */
  boolean managesDiskSpace();

  /**
   * Sets aside the space for one more segment, if the log keeps a reserve and the disk allows it.
   */
  void replenishReserve(SegmentFiles files);

  /** Throws an exception if the log needs a reserve, and the disk has no space for it. */
  void requireReserve(SegmentFiles files);

  /** Opens a segment in the reserve, or returns null if the log has none. */
  @Nullable Segment openReserve(
      SegmentFiles files, long number, LogOptions options, ByteBuffer gathered);

  /** Unlocks the directory if the log owns it. */
  @Override
  void close();
}
