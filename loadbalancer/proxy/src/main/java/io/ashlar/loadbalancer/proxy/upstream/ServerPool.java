package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections of one event loop to one server. Confined to that loop. */
public final class ServerPool {
  private final Connector connector;
  private final IdleConnections idle;
  private final Http2Pool multiplexed;
  private boolean isClosed;

  ServerPool(Connector connector, AtomicInteger idleCount) {
    this.connector = connector;
    this.idle = new IdleConnections(connector.loop()::coarseNanos, idleCount);
    this.multiplexed = new Http2Pool(connector);
  }

  Connector connector() {
    return connector;
  }

  /** Starts a request on an existing connection, or on a new one. */
  public void connect(Requester requester) {
    Http1ServerConnection connection = usesHttp2(requester) ? null : idle.take(requester.request());
    if (connection == null) {
      reconnect(requester);
    } else {
      connection.begin(requester, true);
    }
  }

  /** An upgrade needs an HTTP/1.1 connection of its own. */
  private boolean usesHttp2(Requester requester) {
    return connector.protocol().http2() && requester.request().upgrade() == null;
  }

  /** Starts a request without using an idle HTTP/1.1 connection. */
  public void reconnect(Requester requester) {
    if (usesHttp2(requester)) {
      multiplexed.connect(requester);
      return;
    }
    ChannelFuture opening =
        connector.open(
            false,
            channel -> {
              Http1ServerConnection connection =
                  new Http1ServerConnection(
                      this, new MessageChannel(channel, connector.loop().buffers()));
              channel.pipeline().addLast(connection);
              if (requester.isDone()) {
                connection.abort();
              } else {
                connection.begin(requester, false);
              }
            },
            requester::onFailure);
    requester.onConnecting(() -> Connector.cancel(opening));
  }

  /** Keeps a connection for later requests, or closes it. */
  void release(Http1ServerConnection connection) {
    if (isClosed || idle.size() >= connector.cluster().config().poolSize()) {
      connection.abort();
    } else {
      idle.add(connection);
    }
  }

  void onClosed(Http1ServerConnection connection) {
    idle.remove(connection);
  }

  /**
   * Closes connections that have been idle for too long. Returns false after the server has left
   * its cluster.
   */
  boolean check(long now) {
    if (!connector.cluster().lists(connector.endpoint())) {
      close();
      return false;
    }
    long idleSince = now - connector.cluster().config().poolTimeoutNanos();
    idle.closeIdleSince(idleSince);
    multiplexed.check(idleSince);
    return true;
  }

  /** Closes the idle connections now, and the others after their requests. */
  void close() {
    isClosed = true;
    idle.closeIdleSince(connector.loop().coarseNanos());
    multiplexed.close();
  }
}
