package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.file.StoreDirectory;

/**
 * The mode of the B+tree's log. Like a standalone log, it has a directory, a lock and a reserve of
 * its own. But the store's {@link LogManifest} records which segments must exist, so a checkpoint
 * needs no fsync of a control file, and none of the segments that it discards.
 */
record ManifestMode(StoreDirectory directory, LogManifest manifest) implements LogMode {
  @Override
  public void recordDurable(long position) {
    manifest.raiseDurable(position);
  }

  @Override
  public boolean reusesEmptySegment() {
    return true;
  }

  @Override
  public boolean doublesSmallSegments() {
    return true;
  }

  @Override
  public boolean managesDiskSpace() {
    return true;
  }

  @Override
  public void close() {
    directory.close();
  }
}
