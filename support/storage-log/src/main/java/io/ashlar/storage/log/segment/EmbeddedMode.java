package io.ashlar.storage.log.segment;

/**
 * The mode of a log that shares the directory of the LSM store. The store holds the lock, records
 * in its manifest which segments must exist, and keeps one reserve for all of its files.
 */
final class EmbeddedMode implements LogMode {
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
  public void close() {}
}
