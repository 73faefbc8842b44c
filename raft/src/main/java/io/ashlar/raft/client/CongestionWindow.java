package io.ashlar.raft.client;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.util.concurrent.TimeUnit;

/**
 * Limits a session's commands in flight, so that its backlog waits in the client.
 *
 * <p>An entry cannot be withdrawn from the log, where it delays the commands of every client. A
 * long round trip does not prove such a queue, because distance and slow disks cause one too, and
 * those need a large window. The leader therefore marks the reply to a command that has waited long
 * for its state machine, like TCP's explicit congestion notification (RFC 3168).
 *
 * <ul>
 *   <li>The window starts at its maximum, because a burst must not wait for a slow start.
 *   <li>A marked reply shrinks it to the size that would just have avoided the mark, which keeps
 *       the group busy. As in FAST TCP, every client adds the same minimum to that, so the shares
 *       of busy clients converge.
 *   <li>Every other reply widens it by one, which doubles it in each round trip.
 * </ul>
 *
 * <p>Confined to the event loop.
 */
final class CongestionWindow {
  private static final int MIN_SIZE = 4;
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private int size = SessionCommand.WINDOW;

  /** Returns how many attempts may be in flight. */
  int size() {
    return size;
  }

  /**
   * Records a successful attempt.
   *
   * @param queueingNanos the wait that the leader has reported, or 0 if the reply is not marked
   * @param inFlight how many attempts were in flight when it was sent, including itself
   */
  void onSuccess(long roundTripNanos, long queueingNanos, int inFlight) {
    if (queueingNanos == 0) {
      size++;
    } else {
      long transitNanos = Math.max(0, roundTripNanos - queueingNanos);
      double share =
          (double) (transitNanos + Reply.MAX_QUEUEING_NANOS) / (transitNanos + queueingNanos);
      size = MIN_SIZE + (int) (inFlight * share);
    }
    size = Math.min(size, SessionCommand.WINDOW);
  }

  /**
   * Opens the window completely if the backlog that has shrunk it is long gone. An overloaded
   * client is idle for a moment too, whenever it has shed its backlog.
   */
  void onIdle(long idleNanos) {
    if (idleNanos > MAX_IDLE_NANOS) {
      size = SessionCommand.WINDOW;
    }
  }
}
