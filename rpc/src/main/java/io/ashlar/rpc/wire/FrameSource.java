package io.ashlar.rpc.wire;

/** A sender of frames that shares a connection with others: the streams of one call. */
@FunctionalInterface
public interface FrameSource {
  /**
   * Writes a few frames, at most one of them large. A source that has more schedules itself again,
   * so that all sources alternate. Called by the connection's thread while it is writable.
   */
  void transmit();
}
