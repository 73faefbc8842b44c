package io.ashlar.storage.log.segment;

import static java.util.stream.Collectors.toMap;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The mode of a log that shares the directory of the LSM store. The store holds the lock, records
 * in its manifest which segments must exist, and keeps one reserve for all of its files.
 */
final class EmbeddedMode implements LogMode {
  @Override
  public ReleasedRange releasedAtOpening(long oldestSegment) {
    return ReleasedRange.before(oldestSegment);
  }

  @Override
  public Map<Long, Long> lastRecordsOf(Collection<Long> inherited) {
    // The store has replayed these segments, so the log does not know where their records end.
    return inherited.stream()
        .collect(toMap(number -> number, number -> LogPosition.startOf(number + 1)));
  }

  @Override
  public void recordRelease(ReleasedRange released) {}

  @Override
  public void recordDurable(long position) {}

  @Override
  public boolean reusesEmptySegment() {
    return false; // Each memtable needs a segment number of its own.
  }

  @Override
  public boolean managesDiskSpace() {
    return false;
  }

  @Override
  public void replenishReserve(SegmentFiles files) {}

  @Override
  public void requireReserve(SegmentFiles files) {}

  @Override
  public @Nullable Segment openReserve(
      SegmentFiles files, long number, LogOptions options, ByteBuffer gathered) {
    return null;
  }

  @Override
  public void close() {}
}
