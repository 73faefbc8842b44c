package io.ashlar.loadbalancer.proxy.listener;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.cluster.Clusters;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.log.AccessLog;
import io.ashlar.loadbalancer.proxy.relay.ProxyContext;
import io.ashlar.loadbalancer.proxy.relay.ProxyLoop;
import io.ashlar.loadbalancer.proxy.relay.Router;
import io.ashlar.loadbalancer.proxy.transport.LoopBuffers;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import io.ashlar.loadbalancer.proxy.transport.MemoryBudget;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.loadbalancer.proxy.upstream.ServerPools;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The part of the proxy that serves requests: its listeners, event loops and clusters. One thread
 * at a time may change it.
 */
public final class Engine {
  private static final int ACCEPT_BACKLOG = 4_096;
  private static final long DRAIN_POLL_NANOS = 10_000_000;

  private final EventLoopGroup group;
  private final ProxyContext context;
  private final Clusters clusters;
  private final MemoryBudget memory;
  private final List<Runnable> observers = new CopyOnWriteArrayList<>();
  private final Map<EventLoop, ClientSessions> loops = new HashMap<>();
  private final List<Channel> listeners = new ArrayList<>();

  /**
   * Creates an engine without clusters and listeners.
   *
   * @param group not shut down by the engine
   */
  public Engine(EventLoopGroup group, Settings settings, AccessLog accessLog, LongSupplier ticker) {
    this.group = group;
    String name = "ashlar-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    this.context = new ProxyContext(name, ticker, accessLog, new Router(settings, Map.of(), null));
    this.memory = new MemoryBudget(() -> context.settings().limits().memoryBytes());
    for (EventExecutor executor : group) {
      LoopResources resources = new LoopResources((EventLoop) executor, ticker, memory);
      loops.put(
          resources.eventLoop(),
          new ClientSessions(
              new ProxyLoop(resources, context, new ServerPools(resources, settings.transport()))));
    }
    this.clusters =
        new Clusters(
            (cluster, endpoint, check) ->
                loopOf(group.next()).pools().probe(cluster, endpoint, check),
            this::notifyObservers);
  }

  private ClientSessions loopOf(EventLoop loop) {
    return Objects.requireNonNull(loops.get(loop));
  }

  /** Opens the clusters, and then the listeners. */
  public void start(Map<String, ? extends EndpointSource> sources) throws IOException {
    sources.forEach(clusters::addSource);
    Settings settings = context.settings();
    update(settings);
    for (int index = 0; index < settings.listeners().size(); index++) {
      Channel listener = listen(settings, index);
      listeners.add(listener);
      context.addresses().add((InetSocketAddress) listener.localAddress());
    }
  }

  private Channel listen(Settings settings, int index) throws IOException {
    InetSocketAddress address = settings.listeners().get(index).address();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(group)
            .channel(settings.transport().listener())
            .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .childOption(ChannelOption.ALLOCATOR, LoopBuffers.ALLOCATOR)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, MessageChannel.WATER_MARK)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel socket) {
                    loopOf(socket.eventLoop()).accept(socket, index);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("cannot listen on " + address + ": " + bound.cause(), bound.cause());
    }
    return bound.channel();
  }

  /**
   * Applies settings with the same listeners.
   *
   * @throws IllegalArgumentException if a source of endpoints is unknown; then nothing changes
   */
  public void update(Settings next) {
    context.switchTo(new Router(next, clusters.update(next.clusters()), context.router()));
    notifyObservers();
  }

  /**
   * Runs an action now, and in any thread whenever the settings or the servers have changed.
   * Thread-safe.
   */
  public void observe(Runnable observer) {
    observers.add(observer);
    observer.run();
  }

  private void notifyObservers() {
    observers.forEach(Runnable::run);
  }

  public MemoryBudget memory() {
    return memory;
  }

  public ProxyContext context() {
    return context;
  }

  /** Returns the number of connected clients. Thread-safe. */
  public int clientConnections() {
    return loops.values().stream().mapToInt(ClientSessions::count).sum();
  }

  /** Returns the number of idle HTTP/1.1 connections to servers. Thread-safe. */
  public int idleConnections() {
    return loops.values().stream().mapToInt(loop -> loop.pools().idleConnections()).sum();
  }

  /**
   * Stops accepting connections, waits for in-flight requests up to the drain time, and closes
   * everything.
   */
  public void close() {
    context.drain();
    listeners.forEach(listener -> listener.close().awaitUninterruptibly());
    long drainDeadline = System.nanoTime() + context.settings().timeouts().drainNanos();
    boolean isInterrupted = false;
    while (clientConnections() > 0 && System.nanoTime() - drainDeadline < 0) {
      isInterrupted |= Thread.interrupted(); // An interrupted thread would not park.
      LockSupport.parkNanos(DRAIN_POLL_NANOS);
    }
    loops.values().forEach(ClientSessions::stop);
    clusters.close();
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
