package io.ashlar.storage.log.segment;

import java.util.Collection;
import java.util.Map;

/**
 * The mode of a log in a directory of its own. The log holds the lock, records in a {@link
 * ControlFile} which segments must exist, and keeps a reserve so that it can be opened on a full
 * disk.
 */
final class StandaloneMode implements LogMode {
  private final ControlFile control;
  private final Map<Long, Long> lastRecords;

  StandaloneMode(ControlFile control, Map<Long, Long> lastRecords) {
    this.control = control;
    this.lastRecords = lastRecords;
  }

  @Override
  public ReleasedRange releasedAtOpening(long oldestSegment) {
    return control.released();
  }

  @Override
  public Map<Long, Long> lastRecordsOf(Collection<Long> inherited) {
    return lastRecords;
  }

  @Override
  public void recordRelease(ReleasedRange released) {
    control.advance(released);
  }

  @Override
  public void recordDurable(long position) {
    control.raiseDurable(position);
  }

  @Override
  public boolean reusesEmptySegment() {
    return true;
  }

  @Override
  public boolean managesDiskSpace() {
    return true;
  }

  @Override
  public void close() {
    control.close();
  }
}
