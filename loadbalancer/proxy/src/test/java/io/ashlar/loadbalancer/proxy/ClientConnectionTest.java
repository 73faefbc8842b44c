package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The end of a client's connection. The time is virtual. */
@ExtendWith(NettyLeaks.class)
class ClientConnectionTest {
  /** More than the buffers of the system take. */
  private static final String LARGE = "x".repeat(1 << 20);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger checks = new AtomicInteger();
  private final MultiThreadIoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ProxyContext context =
      new ProxyContext(
          "test",
          () -> {
            checks.incrementAndGet();
            return nanos.get();
          },
          Transport.parse("nio"),
          new AccessLog(null, InstantSource.system()),
          new Settings(
              new Router(List.of(), Map.of()),
              TimeUnit.SECONDS.toNanos(30),
              10,
              TrustedProxies.NONE));
  private final EventLoop events = group.next();
  private final ProxyLoop loop = new ProxyLoop(events, context);
  private Channel channel;
  private Socket client;

  @BeforeEach
  void connect() throws IOException {
    loop.start();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      channel =
          new Bootstrap()
              .group(events)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.AUTO_READ, false)
              .option(ChannelOption.SO_SNDBUF, 16 * 1024)
              .handler(
                  new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel socket) {
                      socket.pipeline().addLast(new ClientConnection(loop, socket));
                    }
                  })
              .connect(listener.getLocalSocketAddress())
              .syncUninterruptibly()
              .channel();
      client = listener.accept();
      client.setSoTimeout(20_000);
    }
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    loop.stop();
    group.shutdownGracefully(0, 2, TimeUnit.SECONDS).syncUninterruptibly();
    context.accessLog().close();
  }

  private ClientConnection connection() {
    return channel.pipeline().get(ClientConnection.class);
  }

  /** Waits until the event loop has noticed the new time. */
  private void passSeconds(int seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    int before = checks.get();
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> checks.get() > before + 2);
  }

  /** Red if the time for the end of the connection begins before the client has the response. */
  @Test
  void slowClientsGetTheWholeLastResponse() throws IOException {
    events.submit(() -> connection().refuse(400, LARGE)).syncUninterruptibly();

    passSeconds(10);

    assertThat(Messages.rest(client.getInputStream()).endsWith(LARGE + "\n")).isTrue();
  }

  /** Red if a connection counts as idle when its response has only been handed to the system. */
  @Test
  void slowClientsGetTheWholeResponseWhenTheProxyStops() throws IOException {
    events
        .submit(() -> {
          MessageChannel output = connection().channel();
          output.write(output.head().text(LARGE));
          output.flush();
        })
        .syncUninterruptibly();

    context.drain();
    passSeconds(1);

    assertThat(Messages.rest(client.getInputStream()).equals(LARGE)).isTrue();
  }

  /** Many clients read the response only after they have sent their whole request. */
  @Test
  @Tag("ci")
  void clientsMayCompleteARefusedUpload() throws IOException {
    events.submit(() -> connection().refuse(400, "refused")).syncUninterruptibly();

    for (int i = 0; i < 4; i++) {
      client.getOutputStream().write('x');
      passSeconds(1);
    }
    assertThat(channel.isOpen()).isTrue();

    passSeconds(3);
    assertThat(channel.isOpen()).isFalse();
  }
}
