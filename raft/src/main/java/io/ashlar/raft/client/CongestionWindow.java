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
 * <p>While replies are marked, a client has a third of its backlog in flight. All calls then take
 * about equally long, as in a single queue, so small clients cannot starve a large one. Two bounds
 * apply, which follow from the client's rate by Little's law:
 *
 * <ul>
 *   <li>The floor would just have avoided the mark, which keeps the group busy. It starts at the
 *       maximum, because a burst must not wait for a slow start. Every unmarked reply raises it by
 *       one, which doubles it in each round trip.
 *   <li>The ceiling keeps the log's queue near 2.5 seconds, however large the backlog is. Clients
 *       that have reached it converge to equal shares, because each adds the same few commands to
 *       it, as in FAST TCP.
 * </ul>
 *
 * <p>Confined to the event loop.
 */
final class CongestionWindow {
  /** Short enough for the renewals of a default lease. */
  private static final long CEILING_QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

  private static final int ADDED_TO_CEILING = 2;
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private double floor = SessionCommand.WINDOW;
  private double ceiling = SessionCommand.WINDOW;

  /** Returns whether another attempt may be sent, given how many commands are unfinished. */
  boolean admits(int inFlight, int backlog) {
    // The third is a strict limit, or many small clients would each overtake a large one.
    int third = Math.ceilDiv(backlog, 3);
    return inFlight <= floor || (inFlight < third && inFlight <= ceiling);
  }

  /**
   * Records a successful attempt.
   *
   * @param queueingNanos the wait that the leader has reported, or 0 if the reply is not marked
   * @param inFlight how many attempts were in flight when it was sent, including itself
   */
  void onSuccess(long roundTripNanos, long queueingNanos, int inFlight) {
    if (queueingNanos == 0) {
      floor = Math.min(floor + 1, SessionCommand.WINDOW);
      ceiling = SessionCommand.WINDOW;
    } else {
      long transitNanos = Math.max(0, roundTripNanos - queueingNanos);
      double rate = (double) inFlight / (transitNanos + queueingNanos);
      floor = rate * (transitNanos + Reply.MAX_QUEUEING_NANOS);
      ceiling = rate * (transitNanos + CEILING_QUEUEING_NANOS) + ADDED_TO_CEILING;
    }
  }

  /**
   * Opens the window completely if the backlog that has shrunk it is long gone. An overloaded
   * client is idle for a moment too, whenever it has shed its backlog.
   */
  void onIdle(long idleNanos) {
    if (idleNanos > MAX_IDLE_NANOS) {
      floor = SessionCommand.WINDOW;
    }
  }
}
