package io.ashlar.rpc.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the share of a resource that unauthenticated calls may hold. Nothing can be taken back
 * from a running handler, so a connection gets more only while it leaves as much free as it already
 * holds. One connection can thus take about half of the share, the next one half of the rest, and
 * so on. Thread-safe.
 */
final class AnonymousShare {
  // Guarded by this object.
  private final Map<Object, Long> byConnection = new HashMap<>();
  private long total;

  /** Takes an amount if it fits the share's limit. While the share is unused, any amount fits. */
  synchronized boolean tryAcquire(Object connection, long amount, long limit) {
    if (total > 0 && limit - total - amount < byConnection.getOrDefault(connection, 0L)) {
      return false;
    }
    total += amount;
    byConnection.merge(connection, amount, Long::sum);
    return true;
  }

  synchronized void release(Object connection, long amount) {
    total -= amount;
    byConnection.merge(connection, -amount, Long::sum);
    byConnection.remove(connection, 0L);
  }
}
