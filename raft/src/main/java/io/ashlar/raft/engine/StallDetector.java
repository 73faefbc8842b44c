package io.ashlar.raft.engine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a member's state machine hangs, or that its log stays full for lack of a snapshot.
 * Confined to the event loop.
 */
final class StallDetector {
  private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

  /** A member counts as stalled after this many consecutive checks without progress. */
  private static final int STALLED_CHECKS = 10;

  private final String label;
  private final Applier applier;
  private final SnapshotSchedule schedule;
  private final long checkIntervalMillis;
  private long lastProgress;
  private int checksWithoutProgress;

  StallDetector(
      String label, Applier applier, SnapshotSchedule schedule, long checkIntervalMillis) {
    this.label = label;
    this.applier = applier;
    this.schedule = schedule;
    this.checkIntervalMillis = checkIntervalMillis;
  }

  /** Samples the progress, and logs a warning when a stall begins. Called at regular intervals. */
  void check() {
    long progress = applier.progress();
    boolean isStuck = schedule.isFull() || (progress != Applier.IDLE && progress == lastProgress);
    checksWithoutProgress = isStuck ? checksWithoutProgress + 1 : 0;
    lastProgress = progress;
    if (checksWithoutProgress == STALLED_CHECKS) {
      LOG.warn(
          "{}: {} for {} ms{}",
          label,
          schedule.isFull()
              ? "the log is full, and has waited for a snapshot"
              : "the state machine or a callback in its thread has made no progress",
          STALLED_CHECKS * checkIntervalMillis,
          applier.stack());
    }
  }

  boolean isStalled() {
    return checksWithoutProgress >= STALLED_CHECKS;
  }
}
