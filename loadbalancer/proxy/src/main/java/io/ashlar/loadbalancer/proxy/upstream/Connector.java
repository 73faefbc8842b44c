package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.ServerProtocol;
import io.ashlar.loadbalancer.proxy.config.Transport;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.transport.LoopBuffers;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.loadbalancer.proxy.transport.TlsHandler;
import io.ashlar.network.TlsContext;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Opens the connections of one event loop to one server. Confined to that loop. */
final class Connector {
  /** The time limit for TLS and for the first settings of HTTP/2. */
  static final long HANDSHAKE_SECONDS = 10;

  private final LoopResources loop;
  private final Cluster cluster;
  private final Endpoint endpoint;
  private final ServerProtocol protocol;
  private final String authority;
  private final Transport transport;

  Connector(LoopResources loop, Transport transport, Cluster cluster, Endpoint endpoint) {
    this.loop = loop;
    this.cluster = cluster;
    this.endpoint = endpoint;
    this.protocol = cluster.config().protocol();
    this.authority = NetUtil.toSocketAddressString(serverName(), endpoint.address().getPort());
    this.transport = transport;
  }

  private String serverName() {
    return Objects.requireNonNullElse(protocol.serverName(), endpoint.address().getHostString());
  }

  LoopResources loop() {
    return loop;
  }

  ServerProtocol protocol() {
    return protocol;
  }

  Cluster cluster() {
    return cluster;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the host that the server gets for a request. */
  String authority(Requester requester) {
    String requested = requester.authority();
    return requested.isEmpty() ? authority : requested;
  }

  /** Opens a connection and completes its TLS handshake, if the cluster uses TLS. */
  ChannelFuture open(boolean http2, Consumer<Channel> onOpen, BiConsumer<Cause, String> onFailure) {
    return new Bootstrap()
        .group(loop.eventLoop())
        .channel(transport.connection())
        .option(ChannelOption.ALLOCATOR, LoopBuffers.ALLOCATOR)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, MessageChannel.WATER_MARK)
        .option(ChannelOption.AUTO_CLOSE, http2) // see Http1ServerConnection.exceptionCaught
        .option(ChannelOption.RECVBUF_ALLOCATOR, loop.buffers())
        .option(
            ChannelOption.CONNECT_TIMEOUT_MILLIS,
            (int) Math.min(Integer.MAX_VALUE, cluster.config().connectTimeout().toMillis()))
        .handler(new ChannelInboundHandlerAdapter())
        .connect(endpoint.address())
        .addListener((ChannelFuture connected) -> {
          TlsContext tls = protocol.tls();
          if (!connected.isSuccess()) {
            onFailure.accept(
                connected.cause() instanceof ConnectTimeoutException
                    ? Cause.CONNECT_TIMEOUT
                    : Cause.CONNECT_FAILED,
                MessageChannel.describe(connected.cause()));
          } else if (tls == null) {
            onOpen.accept(connected.channel());
          } else {
            connected
                .channel()
                .pipeline()
                .addLast(newTlsHandler(tls, http2), new Handshake(http2, onOpen, onFailure))
                .read();
          }
        });
  }

  /** Gives up a connection that no request needs any more. */
  static void cancel(ChannelFuture opening) {
    opening.cancel(false);
    if (opening.channel().isRegistered()) {
      ChannelFuture _ = opening.channel().close();
    }
  }

  private SslHandler newTlsHandler(TlsContext tls, boolean http2) {
    SSLEngine engine = tls.newClientEngine(serverName(), endpoint.address().getPort());
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {http2 ? "h2" : "http/1.1"});
    if (serverName().matches("[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
      // The JDK sends no SNI for a name without a dot, such as that of a container.
      parameters.setServerNames(List.of(new SNIHostName(serverName())));
    }
    engine.setSSLParameters(parameters);
    SslHandler handler = new TlsHandler(engine);
    handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    return handler;
  }

  /** Waits for the TLS handshake, and checks the result of ALPN. */
  private static final class Handshake extends ChannelInboundHandlerAdapter {
    private final boolean http2;
    private final Consumer<Channel> onOpen;
    private final BiConsumer<Cause, String> onFailure;
    private boolean hasFailed;

    Handshake(boolean http2, Consumer<Channel> onOpen, BiConsumer<Cause, String> onFailure) {
      this.http2 = http2;
      this.onOpen = onOpen;
      this.onFailure = onFailure;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (!handshake.isSuccess()) {
          exceptionCaught(context, handshake.cause());
        } else if (http2
            && !"h2"
                .equals(
                    context.pipeline().get(SslHandler.class).engine().getApplicationProtocol())) {
          exceptionCaught(context, new SSLException("the server does not offer h2 by ALPN"));
        } else {
          context.pipeline().remove(this);
          onOpen.accept(context.channel());
        }
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.read();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      exceptionCaught(context, new SSLException("connection closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      if (!hasFailed) {
        hasFailed = true;
        ChannelFuture _ = context.close();
        onFailure.accept(Cause.SERVER_TLS, MessageChannel.describe(failure));
      }
    }
  }
}
