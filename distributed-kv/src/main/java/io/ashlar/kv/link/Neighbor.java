package io.ashlar.kv.link;

import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.network.bytes.ByteOutput;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A peer for the lifetime of one connection, or this node itself. Confined to the event loop.
 *
 * <p><b>Clocks.</b> Because messages take time to arrive, a neighbor's clock always appears to be
 * behind its true value. The highest reading of the last few seconds is therefore the most
 * accurate. It is stored relative to the monotonic ticker, so a jump of this node's own wall clock
 * is detected immediately.
 *
 * <p>The neighbor's ticker is estimated in the same way, for deadlines. That estimate is a lower
 * bound, so a delay can only make a deadline pass earlier there than here.
 */
public final class Neighbor {
  /**
   * At this phi, the probability that a healthy peer is merely late is one in a hundred million.
   */
  private static final double PHI_THRESHOLD = 8;

  private static final Duration GRACE = Duration.ofMillis(500);
  private static final int HEARTBEATS_PER_WINDOW = 20;

  /**
   * Two tickers drift apart by at most the elapsed time divided by this number. NTP slews each
   * ticker by up to half of that.
   */
  private static final int DRIFT_DIVISOR = 1_000;

  /** An older reading is replaced even by a lower one, because a ticker may have stood still. */
  private static final long MAX_READING_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

  public final String name;
  public final boolean isSelf;

  /** The batch that is being written for each lane. */
  final @Nullable ByteOutput[] batches = new ByteOutput[Lane.values().length];

  /** Read by any thread. */
  volatile long unsentBytes;

  boolean isConnected = true;
  boolean hasBatches;

  private final PhiAccrualDetector detector = new PhiAccrualDetector(Heartbeat.INTERVAL, GRACE);
  private @Nullable Heartbeat heartbeat;
  private boolean isSuspected;
  private boolean isStopping;
  private int heartbeats;
  private long detectedNanos;

  /**
   * The greatest difference between the neighbor's wall clock and the local ticker, in the current
   * window of heartbeats.
   */
  private long clockOffsetMillis = Long.MIN_VALUE;

  private long previousClockOffsetMillis = Long.MIN_VALUE;

  /** The recent reading of the neighbor's ticker that arrived with the least delay. */
  private long tickerNanos;

  /** The reading of the local ticker when {@link #tickerNanos} arrived. */
  private long tickerArrivalNanos;

  Neighbor(String name, boolean isSelf) {
    this.name = name;
    this.isSelf = isSelf;
  }

  public boolean isClient() {
    return name.startsWith("#"); // Only the generated names of clients have this prefix.
  }

  /** Returns the last heartbeat of this connection, or null. */
  public @Nullable Heartbeat heartbeat() {
    return heartbeat;
  }

  public void onHeartbeat(Heartbeat next, long nanos) {
    // The extra heartbeats after a change would teach the detector a wrong interval.
    if (heartbeat == null || nanos - detectedNanos > Heartbeat.INTERVAL.toNanos() / 2) {
      if (isOverdue(nanos)) {
        detector.resume(nanos);
      } else {
        detector.heartbeat(nanos);
      }
      detectedNanos = nanos;
    }
    if (heartbeat == null
        || next.nanos() - earliestTickerAt(nanos) > 0
        || nanos - tickerArrivalNanos > MAX_READING_AGE_NANOS) {
      tickerNanos = next.nanos();
      tickerArrivalNanos = nanos;
    }
    heartbeat = next;
    isSuspected = next.health() == Heartbeat.Health.STALLED;
    if (++heartbeats % HEARTBEATS_PER_WINDOW == 0) {
      previousClockOffsetMillis = clockOffsetMillis;
      clockOffsetMillis = Long.MIN_VALUE;
    }
    clockOffsetMillis =
        Math.max(clockOffsetMillis, next.millis() - TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  void updateSuspicion(long nanos) {
    isSuspected |= isOverdue(nanos);
  }

  private boolean isOverdue(long nanos) {
    return detector.phi(nanos) > PHI_THRESHOLD;
  }

  /** Returns whether it is connected and has sent a heartbeat. */
  public boolean isReachable() {
    return isSelf || (isConnected && heartbeat != null);
  }

  /**
   * Returns whether this turn sends to it anyway, so that a further message costs no system call.
   */
  public boolean hasBatches() {
    return hasBatches;
  }

  /**
   * Returns whether its heartbeats are overdue or its disk has stalled, so that calls prefer other
   * replicas.
   */
  public boolean isSuspected() {
    return isSuspected;
  }

  /** Records that it has announced its stop. */
  public void markStopping() {
    isStopping = true;
  }

  /** Returns whether it is about to close, so that no write may begin there. */
  public boolean isStopping() {
    return isStopping;
  }

  /** Returns its time of day at a reading of the local ticker. Requires a heartbeat. */
  long estimateMillis(long nanos) {
    return Math.max(clockOffsetMillis, previousClockOffsetMillis)
        + TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /**
   * Returns a lower bound of the neighbor's ticker at the moment when the local ticker reads {@code
   * nanos}. Requires a heartbeat.
   */
  public long earliestTickerAt(long nanos) {
    long elapsed = nanos - tickerArrivalNanos;
    return isSelf ? nanos : tickerNanos + elapsed - Math.abs(elapsed) / DRIFT_DIVISOR;
  }
}
