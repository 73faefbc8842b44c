package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.log.Cause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The HTTP/2 connections of one event loop to one server. Requests share a connection up to the
 * server's limit of streams. Only one connection is opened at a time, and requests wait for it.
 * Confined to the event loop.
 */
final class Http2Pool {
  private final ServerPool server;
  private final List<Http2ServerConnection> connections = new ArrayList<>();
  private final Deque<Requester> waiting = new ArrayDeque<>();
  private boolean isConnecting;

  Http2Pool(ServerPool server) {
    this.server = server;
  }

  ServerPool server() {
    return server;
  }

  void connect(Requester requester) {
    for (int index = 0; index < connections.size(); index++) {
      if (connections.get(index).hasCapacity()) {
        connections.get(index).begin(requester, true);
        return;
      }
    }
    waiting.add(requester);
    open();
  }

  private void open() {
    if (!isConnecting) {
      isConnecting = true;
      server.open(
          true,
          channel -> channel.pipeline().addLast(new Http2ServerConnection(this)),
          this::onConnectFailed);
    }
  }

  /** Called when the server's first settings have arrived, which contain its limit of streams. */
  void onReady(Http2ServerConnection connection) {
    if (!connection.hasCapacity()) {
      connection.shutDown();
      onConnectFailed(Cause.STREAM_REFUSED, "the server permits no streams");
      return;
    }
    connections.add(connection);
    while (!waiting.isEmpty() && connection.hasCapacity()) {
      Requester next = waiting.remove();
      if (!next.isDone()) {
        connection.begin(next, false);
      }
    }
    isConnecting = false;
    if (!waiting.isEmpty()) {
      open();
    }
    connection.closeIfUnneeded();
  }

  void onConnectFailed(Cause cause, String detail) {
    List<Requester> failed = List.copyOf(waiting);
    waiting.clear();
    isConnecting = false;
    failed.forEach(requester -> requester.onFailure(cause, detail));
  }

  void remove(Http2ServerConnection connection) {
    connections.remove(connection);
  }

  void closeIdleSince(long time) {
    waiting.removeIf(Requester::isDone);
    List.copyOf(connections).forEach(connection -> connection.closeIfIdleSince(time));
  }
}
