package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The idle connections to one server. The latest one is used first, because the server is least
 * likely to have closed it. Confined to its event loop.
 *
 * <p><b>Requests that cannot be retried.</b> A server may close an idle connection while the next
 * request is on its way, and the proxy cannot know whether the server has read it. A GET request is
 * then sent again, but a POST request would fail. So a POST request gets a new connection, unless
 * the server has kept another one open for clearly longer than the latest one has been idle. This
 * rule needs no option for the timeout of the server. It also holds for servers that close each
 * connection after its response without an announcement. It cannot foresee that a server is
 * stopped.
 *
 * <p>The idle time of the oldest connection proves how long the server keeps idle connections open.
 * POST requests open new connections until that time is long enough, and then reuse idle ones
 * again.
 */
final class IdleConnections {

  /** A safety margin, because the clock only advances at the event loop's periodic checks. */
  private static final long CLOCK_MARGIN_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2 * LoopResources.CHECK_MILLIS);

  private final LongSupplier clock;
  private final AtomicInteger totalIdleCount;

  /** In the order in which they became idle. */
  private final Deque<Http1ServerConnection> idle = new ArrayDeque<>();

  /** The time for which the server is known to keep an idle connection. */
  private long provenKeepAliveNanos;

  /** When the server last closed a connection sooner than {@link #provenKeepAliveNanos}. */
  private long lastEarlyCloseNanos;

  /**
   * The number of connections that were opened although more than one was idle. The same number of
   * idle connections is closed later, so that the pool does not keep growing.
   */
  private int surplus;

  /**
   * Creates an empty set.
   *
   * @param clock returns the time of the last check of the event loop
   * @param totalIdleCount counts the idle connections to all servers
   */
  IdleConnections(LongSupplier clock, AtomicInteger totalIdleCount) {
    this.totalIdleCount = totalIdleCount;
    this.clock = clock;
    this.lastEarlyCloseNanos = clock.getAsLong();
  }

  int size() {
    return idle.size();
  }

  /** Adds a connection. */
  void add(Http1ServerConnection connection) {
    if (idle.isEmpty()) {
      surplus = 0;
    }
    if (surplus > 0 && idle.size() > 1) {
      surplus--;
      closeSecondOldest();
    }
    connection.idleSince = clock.getAsLong();
    idle.add(connection);
    totalIdleCount.incrementAndGet();
  }

  /** Closes the connection that has been idle for the longest time, except for the oldest. */
  private void closeSecondOldest() {
    Http1ServerConnection oldest = idle.removeFirst();
    Http1ServerConnection second = idle.removeFirst();
    idle.addFirst(oldest);
    totalIdleCount.decrementAndGet();
    second.abort();
  }

  /**
   * Removes the latest connection and returns it, or null if the request needs a new one. Closed
   * connections are skipped: the event loop reports them only after its current events.
   */
  @Nullable Http1ServerConnection take(RequestHead request) {
    Http1ServerConnection latest = idle.peekLast();
    while (latest != null && !latest.isOpen()) {
      remove(latest);
      latest = idle.peekLast();
    }
    if (latest == null) {
      return null;
    }
    if (request.isRetryable() || tryProveSafe(latest)) {
      totalIdleCount.decrementAndGet();
      return idle.pollLast();
    }
    surplus += idle.size() > 1 ? 1 : 0;
    return null;
  }

  /**
   * Updates the idle time that the server is known to tolerate, and returns whether a connection is
   * safely within it.
   */
  private boolean tryProveSafe(Http1ServerConnection latest) {
    long now = clock.getAsLong();
    long proven = Math.min(now - idle.getFirst().idleSince, now - lastEarlyCloseNanos);
    provenKeepAliveNanos = Math.max(provenKeepAliveNanos, proven);
    return now - latest.idleSince + CLOCK_MARGIN_NANOS <= provenKeepAliveNanos;
  }

  /** Removes a connection that the server has closed. */
  void remove(Http1ServerConnection connection) {
    if (!idle.remove(connection)) {
      return;
    }
    totalIdleCount.decrementAndGet();
    long now = clock.getAsLong();
    long idleNanos = now - connection.idleSince;
    if (idleNanos <= provenKeepAliveNanos) {
      provenKeepAliveNanos = idleNanos;
      lastEarlyCloseNanos = now;
    }
  }

  /** Closes the connections that have been idle since a time, or longer. */
  void closeIdleSince(long time) {
    while (!idle.isEmpty() && time - idle.getFirst().idleSince >= 0) {
      totalIdleCount.decrementAndGet();
      idle.removeFirst().abort();
    }
  }
}
