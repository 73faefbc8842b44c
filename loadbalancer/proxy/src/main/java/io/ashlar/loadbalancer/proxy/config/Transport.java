package io.ashlar.loadbalancer.proxy.config;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/**
 * How event loops use the network.
 *
 * @param name the value of the option
 * @param handlers creates the part of an event loop that waits for events
 * @param listener the type of channels that accept clients
 * @param connection the type of connections to servers
 */
public record Transport(
    String name,
    IoHandlerFactory handlers,
    Class<? extends ServerChannel> listener,
    Class<? extends Channel> connection) {
  private static final String EPOLL_LIBRARY =
      "META-INF/native/libnetty_transport_native_epoll_x86_64.so";

  /** Parses {@code auto} or {@code nio}. */
  public static Transport parse(String name) {
    return switch (name) {
      case "nio" -> nio();
      case "auto" -> hasEpoll() ? epoll() : nio();
      default -> throw new IllegalArgumentException("the value is not auto or nio");
    };
  }

  /**
   * Returns whether native epoll is available. Looks for its library first, because recent JDKs
   * print a warning when a program tries to load one, even if it is missing.
   */
  private static boolean hasEpoll() {
    return Transport.class.getClassLoader().getResource(EPOLL_LIBRARY) != null
        && Epoll.isAvailable();
  }

  private static Transport epoll() {
    return new Transport(
        "auto",
        EpollIoHandler.newFactory(),
        EpollServerSocketChannel.class,
        EpollSocketChannel.class);
  }

  private static Transport nio() {
    return new Transport(
        "nio", NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
  }
}
