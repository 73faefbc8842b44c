package io.ashlar.storage.log;

/** Creates options from all their values, which generated tests draw. */
public final class LogOptionsFixture {
  private LogOptionsFixture() {}

  public static LogOptions logOptions(boolean mapped, int stepBytes, int spares) {
    return logOptions(mapped, stepBytes, spares, LogOptions.NO_ROLLING);
  }

  public static LogOptions logOptions(
      boolean mapped, int stepBytes, int spares, long segmentBytes) {
    return (mapped ? LogOptions.buffered() : LogOptions.synced())
        .withSegmentBytes(segmentBytes)
        .withStepBytes(stepBytes)
        .withSpares(spares);
  }
}
