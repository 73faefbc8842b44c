package io.ashlar.rpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the connections of a server, in both protocols together. Thread-safe. */
public final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private final int limit;

  @GuardedBy("this")
  private final Set<Origin> open = new HashSet<>();

  @GuardedBy("this")
  private long rejected;

  ConnectionLimit(int limit) {
    this.limit = limit;
  }

  /** Counts a connection. Returns false if the caller must end it instead. */
  public synchronized boolean tryAdd(Origin connection) {
    if (open.size() < limit) {
      return open.add(connection);
    }
    if (Long.bitCount(++rejected) == 1) {
      LOG.warn(
          "Rejected a connection from {} because maxConnections={}, {} times so far",
          connection.remoteAddress(),
          limit,
          rejected);
    }
    return false;
  }

  /** Stops counting a connection, if it was counted. */
  public synchronized void remove(Origin connection) {
    open.remove(connection);
  }
}
