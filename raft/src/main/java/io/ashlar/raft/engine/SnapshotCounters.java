package io.ashlar.raft.engine;

import java.util.concurrent.atomic.LongAdder;

/** The counts behind the snapshot meters. Written by the event loop, and read by any thread. */
public final class SnapshotCounters {
  final LongAdder made = new LongAdder();
  final LongAdder failed = new LongAdder();
  final LongAdder restartedDownloads = new LongAdder();
  final LongAdder abandonedCatchUps = new LongAdder();
  volatile long remainingDownloadBytes;

  SnapshotCounters() {}

  /** Returns how many snapshots this member has taken. */
  public long made() {
    return made.sum();
  }

  /** Returns how many snapshots this member has failed to take. */
  public long failed() {
    return failed.sum();
  }

  /** Returns how often this member has discarded a download that it had begun. */
  public long restartedDownloads() {
    return restartedDownloads.sum();
  }

  /**
   * Returns how often this member, as the leader, has found that another member does not catch up.
   */
  public long abandonedCatchUps() {
    return abandonedCatchUps.sum();
  }

  /** Returns how many bytes of a snapshot this member has still to receive. */
  public long remainingDownloadBytes() {
    return remainingDownloadBytes;
  }
}
