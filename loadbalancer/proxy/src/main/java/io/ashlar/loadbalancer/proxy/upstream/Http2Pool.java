package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The HTTP/2 connections of one event loop to one server. Only one shared connection is opened at a
 * time, and requests wait for it. A request that could make the server close a connection gets one
 * of its own. Confined to the event loop.
 */
final class Http2Pool {
  /**
   * Limits the connections that carry a single request, because servers limit their connections
   * too. For example, nginx accepts 512 for each worker.
   */
  private static final int MAX_DEDICATED_CONNECTIONS = 32;

  private final Connector connector;
  private final List<Channel> dedicated = new ArrayList<>();
  private final List<Http2ServerConnection> connections = new ArrayList<>();
  private final Deque<Requester> waiting = new ArrayDeque<>();
  private boolean isConnecting;
  private boolean isClosed;

  Http2Pool(Connector connector) {
    this.connector = connector;
  }

  void connect(Requester requester) {
    for (int index = 0; index < connections.size(); index++) {
      if (connections.get(index).hasCapacity()) {
        begin(connections.get(index), requester, true);
        return;
      }
    }
    waiting.add(requester);
    requester.onConnecting(() -> waiting.removeLastOccurrence(requester));
    openShared();
  }

  private void begin(Http2ServerConnection shared, Requester requester, boolean isReused) {
    if (!shared.tryBeginShared(requester, isReused)) {
      openDedicated(requester);
    }
  }

  private void openDedicated(Requester requester) {
    dedicated.removeIf(channel -> !channel.isOpen());
    if (dedicated.size() >= MAX_DEDICATED_CONNECTIONS) {
      requester.onFailure(
          Cause.CLIENT_CONNECTION_LIMIT,
          "too many requests with trailers or unusual headers need a connection of their own");
      return;
    }
    ChannelFuture opening =
        open(connection -> connection.beginAlone(requester), requester::onFailure);
    dedicated.add(opening.channel());
    requester.onConnecting(() -> Connector.cancel(opening));
  }

  private void openShared() {
    if (!isConnecting) {
      isConnecting = true;
      ChannelFuture _ = open(this::onReady, this::onConnectFailed);
    }
  }

  private ChannelFuture open(
      Consumer<Http2ServerConnection> onReady, BiConsumer<Cause, String> onFailure) {
    return connector.open(
        true,
        channel ->
            channel.pipeline().addLast(new Http2ServerConnection(connector, onReady, onFailure)),
        onFailure);
  }

  private void onReady(Http2ServerConnection connection) {
    connections.add(connection);
    while (!waiting.isEmpty() && connection.hasCapacity()) {
      Requester next = waiting.remove();
      if (!next.isDone()) {
        begin(connection, next, false);
      }
    }
    isConnecting = false;
    if (!waiting.isEmpty()) {
      openShared();
    }
    if (isClosed) {
      connection.retire();
    }
  }

  private void onConnectFailed(Cause cause, String detail) {
    List<Requester> failed = List.copyOf(waiting);
    waiting.clear();
    isConnecting = false;
    failed.forEach(requester -> requester.onFailure(cause, detail));
  }

  /** Checks the health of the connections, and closes those that have been idle since a time. */
  void check(long idleSince) {
    waiting.removeIf(Requester::isDone);
    connections.removeIf(connection -> !connection.context().channel().isActive());
    List.copyOf(connections).forEach(connection -> connection.check(idleSince));
  }

  void close() {
    isClosed = true;
    List.copyOf(connections).forEach(Http2ServerConnection::retire);
  }
}
