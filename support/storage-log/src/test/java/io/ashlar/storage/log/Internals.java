package io.ashlar.storage.log;

import io.ashlar.storage.log.segment.SegmentedLog;

/** Lets tests mix the operations that only the stores use with those of the public API. */
public final class Internals {
  private Internals() {}

  public static SegmentedLog of(WriteAheadLog log) {
    return log.log;
  }
}
