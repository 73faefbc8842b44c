package io.ashlar.network.peer;

import io.ashlar.network.Transport;
import io.ashlar.network.log.ThrottledLog;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Another member, and the attempts to connect to it. Confined to the event loop. */
final class Member {
  private static final long MIN_PAUSE_MILLIS = 20;
  private static final long MAX_PAUSE_MILLIS = 1_000;
  private static final int MAX_LOG_LINES = 8;

  /** This many failures go unreported. With the backoff, they take two to four seconds. */
  private static final int UNREPORTED_FAILURES = 9;

  final String name;
  final ThrottledLog log;

  /** The established connection, or null. */
  @Nullable Link link;

  /** The connection that this node is opening, or null. */
  @Nullable Link attempt;

  /** Whether an attempt is scheduled. */
  private boolean waiting;

  /** Read by any thread. */
  volatile PeerStatus status;

  private long pauseMillis = MIN_PAUSE_MILLIS;

  /** The connections and attempts that have ended since the last stable connection. */
  private long failures;

  Member(String self, String name, InetSocketAddress address) {
    this.name = name;
    this.log = new ThrottledLog(self, MAX_LOG_LINES);
    this.status = new PeerStatus(name, address, Reason.PENDING, "is not connected yet");
  }

  void setAddress(InetSocketAddress address) {
    PeerStatus known = status;
    status = new PeerStatus(name, address, known.reason(), known.state());
  }

  void setState(Reason reason, String state) {
    PeerStatus known = status;
    status = known.with(reason, state);
  }

  /** Returns the time until the next attempt: exponential backoff with jitter. */
  private long nextPauseMillis(RandomGenerator random) {
    long pause = pauseMillis / 2 + random.nextLong(pauseMillis / 2 + 1);
    pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    return pause;
  }

  void resetBackoff() {
    pauseMillis = MIN_PAUSE_MILLIS;
  }

  /**
   * Returns whether the member has been unreachable for longer than a cluster's start or stop
   * takes.
   */
  boolean isOverdue() {
    return failures > UNREPORTED_FAILURES;
  }

  /** Opens a connection, unless one exists or is being opened. */
  void dial(Transport transport, Link.Owner owner, String target, long maxUnsentBytes) {
    if (link != null || attempt != null) {
      return;
    }
    try {
      transport.connect(
          status.address(),
          connection -> {
            Link opening = new Link(owner, connection, target, maxUnsentBytes);
            attempt = opening;
            return opening;
          });
    } catch (IllegalStateException e) {
      setState(Reason.UNREACHABLE, "cannot be reached: the transport is closed");
    }
  }

  /** Runs the next attempt after the backoff, unless one is scheduled already. */
  void retryLater(ScheduledExecutorService loop, RandomGenerator random, Runnable retry) {
    if (!waiting) {
      waiting = true;
      Runnable task =
          () -> {
            waiting = false;
            retry.run();
          };
      Future<?> _ = loop.schedule(task, nextPauseMillis(random), TimeUnit.MILLISECONDS);
    }
  }

  /** Records the end of the connection or the attempt. A null cause is not a failure. */
  void onEnd(Link ended, @Nullable String cause) {
    link = null;
    attempt = null;
    if (ended.wasStable()) {
      resetBackoff();
      failures = 0;
    }
    failures++;
    if (cause != null || ended.peer != null) {
      setState(ended.endReason(), cause == null ? "is not connected" : cause);
    }
  }
}
