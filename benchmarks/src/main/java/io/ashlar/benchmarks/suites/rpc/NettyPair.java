package io.ashlar.benchmarks.suites.rpc;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.util.function.Supplier;

/** A Netty client and a Netty server with an event loop each. */
final class NettyPair implements AutoCloseable {
  private static final int BUFFER_SIZE = 1 << 14;

  private final MultiThreadIoEventLoopGroup serverLoop =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final MultiThreadIoEventLoopGroup clientLoop =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Channel server;
  private final Channel client;

  NettyPair(Supplier<ChannelHandler[]> serverHandlers, Supplier<ChannelHandler[]> clientHandlers) {
    server =
        new ServerBootstrap()
            .group(serverLoop)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(initializer(serverHandlers))
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
    client =
        new Bootstrap()
            .group(clientLoop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(initializer(clientHandlers))
            .connect(server.localAddress())
            .syncUninterruptibly()
            .channel();
  }

  private static ChannelInitializer<SocketChannel> initializer(
      Supplier<ChannelHandler[]> handlers) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(SocketChannel channel) {
        // The default adapts to the load: it would sometimes end a read within a message.
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BUFFER_SIZE));
        channel.pipeline().addLast(handlers.get());
      }
    };
  }

  Channel client() {
    return client;
  }

  @Override
  public void close() {
    client.close().syncUninterruptibly();
    server.close().syncUninterruptibly();
    var unused = clientLoop.shutdownGracefully();
    var unusedToo = serverLoop.shutdownGracefully();
  }
}
