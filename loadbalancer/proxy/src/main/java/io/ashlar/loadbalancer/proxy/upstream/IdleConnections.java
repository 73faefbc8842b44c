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
 * <p>The oldest connection shows for how long the server keeps one. POST requests leave it idle
 * until that is known, and then use the others again.
 */
final class IdleConnections {

  /** The clock stands still between two checks of the event loop. */
  private static final long MARGIN_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2 * LoopResources.CHECK_MILLIS);

  private final LongSupplier clock;
  private final AtomicInteger total;

  /** In the order in which they became idle. */
  private final Deque<Http1ServerConnection> waiting = new ArrayDeque<>();

  /** The time for which the server is known to keep an idle connection. */
  private long keptNanos;

  /** When the server last closed a connection within that time. */
  private long surpriseNanos;

  /**
   * New connections that were opened although others than the oldest were idle. As many of those
   * are closed.
   */
  private int surplus;

  /**
   * Creates an empty set.
   *
   * @param clock returns the time of the last check of the event loop
   * @param total counts the idle connections to all servers
   */
  IdleConnections(LongSupplier clock, AtomicInteger total) {
    this.total = total;
    this.clock = clock;
    this.surpriseNanos = clock.getAsLong();
  }

  int size() {
    return waiting.size();
  }

  /** Adds a connection. */
  void add(Http1ServerConnection connection) {
    if (waiting.isEmpty()) {
      surplus = 0;
    }
    if (surplus > 0 && waiting.size() > 1) {
      surplus--;
      closeSecond();
    }
    connection.idleSince = clock.getAsLong();
    waiting.add(connection);
    total.incrementAndGet();
  }

  /** Closes the connection that has been idle for the longest time, except for the oldest. */
  private void closeSecond() {
    Http1ServerConnection oldest = waiting.removeFirst();
    Http1ServerConnection second = waiting.removeFirst();
    waiting.addFirst(oldest);
    total.decrementAndGet();
    second.abort();
  }

  /**
   * Removes the latest connection and returns it, or null if the request needs a new one. Closed
   * connections are skipped: the event loop reports them only after its current events.
   */
  @Nullable Http1ServerConnection take(RequestHead request) {
    Http1ServerConnection latest = waiting.peekLast();
    while (latest != null && !latest.isOpen()) {
      remove(latest);
      latest = waiting.peekLast();
    }
    if (latest == null) {
      return null;
    }
    if (request.isRetryable() || tryProveSafe(latest)) {
      total.decrementAndGet();
      return waiting.pollLast();
    }
    surplus += waiting.size() > 1 ? 1 : 0;
    return null;
  }

  /**
   * Updates the idle time that the server is known to tolerate, and returns whether a connection is
   * safely within it.
   */
  private boolean tryProveSafe(Http1ServerConnection latest) {
    long now = clock.getAsLong();
    long proven = Math.min(now - waiting.getFirst().idleSince, now - surpriseNanos);
    keptNanos = Math.max(keptNanos, proven);
    return now - latest.idleSince + MARGIN_NANOS <= keptNanos;
  }

  /** Removes a connection that the server has closed. */
  void remove(Http1ServerConnection connection) {
    if (!waiting.remove(connection)) {
      return;
    }
    total.decrementAndGet();
    long now = clock.getAsLong();
    long idleNanos = now - connection.idleSince;
    if (idleNanos <= keptNanos) {
      keptNanos = idleNanos;
      surpriseNanos = now;
    }
  }

  /** Closes the connections that have been idle since a time, or longer. */
  void closeIdleSince(long time) {
    while (!waiting.isEmpty() && time - waiting.getFirst().idleSince >= 0) {
      total.decrementAndGet();
      waiting.removeFirst().abort();
    }
  }
}
