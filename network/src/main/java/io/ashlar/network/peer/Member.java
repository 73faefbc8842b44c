package io.ashlar.network.peer;

import java.net.InetSocketAddress;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Another member, and the attempts to connect to it. Confined to the event loop. */
final class Member {
  private static final long MIN_PAUSE_MILLIS = 20;
  private static final long MAX_PAUSE_MILLIS = 1_000;
  private static final int MAX_LOG_LINES = 8;

  final String name;
  final ThrottledLog log;

  /** The established connection, or null. */
  @Nullable Link link;

  /** The connection that this node is opening, or null. */
  @Nullable Link attempt;

  /** Whether an attempt is scheduled. */
  boolean waiting;

  /** Read by any thread. */
  volatile PeerStatus status;

  private long pauseMillis = MIN_PAUSE_MILLIS;

  Member(String self, String name, InetSocketAddress address) {
    this.name = name;
    this.log = new ThrottledLog(self, MAX_LOG_LINES);
    this.status = new PeerStatus(name, address, false, "is not connected yet");
  }

  void setAddress(InetSocketAddress address) {
    PeerStatus known = status;
    status = new PeerStatus(name, address, known.connected(), known.state());
  }

  void setState(String state) {
    PeerStatus known = status;
    status = known.withState(state);
  }

  /** Returns the time until the next attempt: exponential back-off with jitter. */
  long nextPauseMillis(RandomGenerator random) {
    long pause = pauseMillis / 2 + random.nextLong(pauseMillis / 2 + 1);
    pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    return pause;
  }

  void resetBackoff() {
    pauseMillis = MIN_PAUSE_MILLIS;
  }
}
