package io.ashlar.loadbalancer.proxy.upstream;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the server connection on which one client has authenticated, between its requests. Confined
 * to the event loop.
 */
public final class PinnedConnection {
  private @Nullable ServerStream connection;
  private @Nullable String serverId;
  private boolean isClosed;
  private String owner = "";

  /**
   * Prepares for a request of a client, and closes a connection that belongs to another one. A
   * proxy in front may send the requests of many clients on one connection.
   */
  public PinnedConnection claim(String client) {
    if (!owner.equals(client)) {
      abort();
      owner = client;
    }
    return this;
  }

  /** Returns the id of the connection's server, or null if there is no connection. */
  public @Nullable String serverId() {
    return serverId;
  }

  @Nullable ServerStream connection() {
    return connection;
  }

  /** Keeps a connection, and closes the previous one. */
  void pin(ServerStream next, String server) {
    abort();
    connection = next;
    serverId = server;
    if (isClosed) {
      abort();
    }
  }

  void clear() {
    connection = null;
    serverId = null;
  }

  /** Closes the connection, because its client has left. */
  public void close() {
    isClosed = true;
    abort();
  }

  private void abort() {
    if (connection != null) {
      connection.abort();
    }
    clear();
  }
}
