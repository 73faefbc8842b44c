package io.ashlar.raft.client;

import io.ashlar.raft.wire.SessionCommand;
import java.util.concurrent.TimeUnit;

/**
 * Limits a session's commands in flight, so that its backlog waits in the client.
 *
 * <p>An entry cannot be withdrawn from the log, where it delays the commands of every client. As in
 * TCP Vegas, the sign of a queue is a round trip that takes much longer than the <i>base</i>, which
 * is the quickest one, and stands for the cost of the network and the disks.
 *
 * <ul>
 *   <li>The window starts at its maximum, because a burst must not wait for a slow start.
 *   <li>A slow reply shrinks the window to a size that would have taken a quarter of the tolerated
 *       time. That keeps the group busy, and drains the queue far enough to correct a base that was
 *       measured behind another client's backlog.
 *   <li>Every other reply widens it by one, which doubles it in each round trip.
 * </ul>
 *
 * <p>If a disk turns slow, the base must rise. It must not follow another client's backlog, or busy
 * clients would keep raising each other's base. A slow round trip therefore becomes the base in
 * only two cases. It is a sudden step without recent congestion, whereas a queue grows gradually.
 * Or the window has shrunk to one command, and several round trips in a row were still slow.
 *
 * <p>Confined to the event loop.
 */
final class CongestionWindow {
  private static final long TOLERATED_QUEUEING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Even without a queue, a command can wait for the fsync before its own. */
  private static final double TOLERATED_FACTOR = 2.25;

  private static final int STEP_FACTOR = 10;
  private static final int MAX_SLOW_PROBES = 5;
  private static final int MIN_SIZE_WITH_A_NEW_BASE = 16;

  private int size = SessionCommand.WINDOW;

  /** The base, or -1 before the first reply. */
  private long baseNanos = -1;

  private long previousNanos;

  /** The number of consecutive slow round trips with a window of one. */
  private int slowProbes;

  /** Returns how many attempts may be in flight, which is at least one. */
  int size() {
    return size;
  }

  /**
   * Records a successful attempt.
   *
   * @param inFlight how many attempts were in flight when it was sent, including itself
   */
  void onSuccess(long roundTripNanos, int inFlight) {
    if (baseNanos < 0 || roundTripNanos < baseNanos) {
      baseNanos = roundTripNanos;
    }
    long toleratedNanos =
        Math.max(baseNanos + TOLERATED_QUEUEING_NANOS, (long) (TOLERATED_FACTOR * baseNanos));
    boolean isStep = size == SessionCommand.WINDOW && roundTripNanos > STEP_FACTOR * previousNanos;
    previousNanos = roundTripNanos;
    if (roundTripNanos <= toleratedNanos) {
      slowProbes = 0;
      size = Math.min(size + 1, SessionCommand.WINDOW);
    } else if (isStep || (size == 1 && inFlight == 1 && ++slowProbes >= MAX_SLOW_PROBES)) {
      slowProbes = 0;
      baseNanos = roundTripNanos;
      size = Math.max(size, MIN_SIZE_WITH_A_NEW_BASE);
    } else {
      size = 1 + (int) (inFlight * (toleratedNanos / 4) / roundTripNanos);
    }
  }
}
