package io.ashlar.rpc.stream;

import io.ashlar.rpc.wire.Preface;

/**
 * The memory that one connection grants to the streams that it receives.
 *
 * <p>HTTP/2 has one window for the connection, which a few stalled streams can use up. Here each
 * stream owns a small window that no other one can take. A stream whose consumer makes progress
 * borrows more from the connection's budget, up to its fair share. So stalled streams can at worst
 * keep the others at the small window, and a connection never buffers more than the budget plus the
 * small windows. Confined to the connection's thread.
 */
public final class ReceiveWindows {
  /** The window of a new stream. */
  public static final int MIN = Preface.STREAM_WINDOW;

  /** The largest window: 100 MB/s at a round trip of 10 ms. */
  public static final int MAX = 1 << 20;

  /** What all streams of a connection may borrow together. */
  public static final int BUDGET = 4 << 20;

  private static final int GROWTH = 4;

  private int free = BUDGET;
  private int streams;

  public ReceiveWindows() {}

  void open() {
    streams++;
  }

  /**
   * Returns the next window of a stream whose consumer has made progress.
   *
   * @param outstanding the bytes that are granted and not consumed, which cannot be taken back
   */
  int resize(int window, long outstanding) {
    int fairShare = Math.min(MAX, MIN + BUDGET / streams);
    int wanted = Math.min(fairShare, Math.min(GROWTH * window, window + free));
    // The window cannot shrink below the outstanding bytes. One more byte ensures that some credit
    // is still sent.
    int next = (int) Math.max(wanted, Math.min(outstanding + 1, window));
    free -= next - window;
    return next;
  }

  void close(int window) {
    streams--;
    free += window - MIN;
  }
}
