package io.ashlar.messaging.log;

import io.ashlar.storage.log.LogOptions;
import java.time.Duration;
import java.time.InstantSource;

/** The options of a {@link LogBus}; {@link LogBusBuilder} describes them. */
record LogSettings(
    int partitions,
    boolean isSynced,
    Duration retention,
    long retentionBytes,
    InstantSource clock) {
  private static final long MAX_SEGMENT_BYTES = 64 << 20;
  private static final int SEGMENTS = 8;

  /** Retention deletes whole segments, so a partition needs several of them. */
  LogOptions logOptions() {
    return new LogOptions(!isSynced, 1 << 20, 1)
        .withSegmentBytes(Math.min(MAX_SEGMENT_BYTES, retentionBytes / SEGMENTS));
  }
}
