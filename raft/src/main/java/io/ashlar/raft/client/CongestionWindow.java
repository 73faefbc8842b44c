package io.ashlar.raft.client;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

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
 *       the group busy. As in FAST TCP, every client adds a term to that, and the shares of busy
 *       clients converge to the ratio of these terms. It is a fraction of the client's backlog, so
 *       all calls take about equally long, as in a single queue.
 *   <li>Every other reply widens it by one, which doubles it in each round trip.
 *   <li>No client sends less than one command at a time, so many small clients can take the share
 *       of a large one. An {@linkplain ClientCall#isOverdue overdue} command therefore gets a wider
 *       window, which lets the log grow to 30% of the timeout. All clients then hold their commands
 *       equally long, so the group serves them in the order of their calls.
 *   <li>A client that has recently had to shed calls adds only a small term, and has no wider
 *       window. Otherwise its excess would delay the calls of every client. Only the shedding tells
 *       such a client from one that lacks its share, because both see a long backlog.
 * </ul>
 *
 * <p>Confined to the event loop.
 */
final class CongestionWindow {
  private static final double BACKLOG_FRACTION = 1.0 / 16;
  private static final int MAX_TERM_IN_OVERLOAD = 4;

  /** Longer than the time in which a backlog that was shed builds up again. */
  private static final long OVERLOAD_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final double OVERDUE_QUEUEING_FRACTION = 0.3;

  /** Short enough for the renewals of a default lease, whatever the client's own timeout is. */
  private static final long MAX_OVERDUE_QUEUEING_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Lets a client with few commands in flight catch up within one round trip. */
  private static final int MIN_OVERDUE_SIZE = 8;

  private int size = SessionCommand.WINDOW;
  private int overdueSize;

  /** The fraction lost to rounding. Carrying it over gives a small window its exact share. */
  private double remainder;

  private final LongSupplier ticker;
  private long overloadedUntil;

  CongestionWindow(LongSupplier ticker) {
    this.ticker = ticker;
    overloadedUntil = ticker.getAsLong();
  }

  /** Returns how many attempts may be in flight, given how many commands are unfinished. */
  int size(int backlog) {
    return Math.max(size, (int) term(backlog));
  }

  /** Returns how many attempts may be in flight if the next command is overdue. */
  int overdueSize() {
    return isOverloaded() ? 0 : Math.max(MIN_OVERDUE_SIZE, overdueSize);
  }

  private double term(int backlog) {
    double term = backlog * BACKLOG_FRACTION;
    return term > MAX_TERM_IN_OVERLOAD && isOverloaded() ? MAX_TERM_IN_OVERLOAD : term;
  }

  private boolean isOverloaded() {
    return overloadedUntil - ticker.getAsLong() > 0;
  }

  void onShed() {
    overloadedUntil = ticker.getAsLong() + OVERLOAD_MEMORY_NANOS;
  }

  /**
   * Records a successful attempt.
   *
   * @param queueingNanos the wait that the leader has reported, or 0 if the reply is not marked
   * @param inFlight how many attempts were in flight when it was sent, including itself
   * @param timeoutNanos the timeout of its call
   */
  void onSuccess(
      long roundTripNanos, long queueingNanos, int inFlight, int backlog, long timeoutNanos) {
    if (queueingNanos == 0) {
      size++;
      overdueSize = 0;
    } else {
      long transitNanos = Math.max(0, roundTripNanos - queueingNanos);
      double rate = (double) inFlight / (transitNanos + queueingNanos);
      double exact = term(backlog) + rate * (transitNanos + Reply.MAX_QUEUEING_NANOS) + remainder;
      size = Math.max(1, (int) exact);
      remainder = Math.max(0, exact - size);

      long limitNanos =
          Math.min((long) (timeoutNanos * OVERDUE_QUEUEING_FRACTION), MAX_OVERDUE_QUEUEING_NANOS);
      // A low rate may be due to the narrow window, so only a log beyond its limit shrinks this
      // one.
      overdueSize -= queueingNanos > limitNanos ? 1 : 0;
      overdueSize = Math.max(overdueSize, 1 + (int) (rate * (transitNanos + limitNanos)));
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
