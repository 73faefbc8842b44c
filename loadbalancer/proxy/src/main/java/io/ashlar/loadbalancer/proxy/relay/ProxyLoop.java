package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The part of the proxy that is confined to one event loop: its clients and its connections to
 * servers. A request and its response never leave their loop, so they need no locks.
 */
final class ProxyLoop {
  static final long CHECK_MILLIS = 250;

  private final EventLoop loop;
  private final ProxyContext context;
  private final LoopBuffers buffers = new LoopBuffers();
  private final Set<ClientSession> clients = new HashSet<>();
  private final Map<Member, ServerPool> pools = new HashMap<>();
  private long coarseNanos;

  // Written by the event loop, read by any thread.
  private volatile int clientCount;
  private final AtomicInteger idleConnections = new AtomicInteger();

  private @Nullable Future<?> checks;

  ProxyLoop(EventLoop loop, ProxyContext context) {
    this.loop = loop;
    this.context = context;
    this.coarseNanos = context.nanoTime();
  }

  /** Starts to check deadlines. */
  void start() {
    checks =
        loop.scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Closes all connections, and returns when that is done. */
  void stop() {
    if (checks != null) {
      checks.cancel(false);
    }
    loop.submit(
            () -> {
              List.copyOf(clients).forEach(ClientSession::stop);
              pools.values().forEach(ServerPool::close);
              pools.clear();
            })
        .awaitUninterruptibly();
  }

  EventLoop eventLoop() {
    return loop;
  }

  ProxyContext context() {
    return context;
  }

  Settings.Timeouts timeouts() {
    return context.settings().timeouts();
  }

  private void check() {
    coarseNanos = context.nanoTime();
    for (ClientSession client : List.copyOf(clients)) {
      try {
        client.check(coarseNanos);
      } catch (RuntimeException e) { // It would end the schedule, and with it all time-outs.
        MessageChannel.warnIfUnexpected(e);
        client.close();
      }
    }
    pools.values().removeIf(pool -> !pool.check(coarseNanos));
  }

  LoopBuffers buffers() {
    return buffers;
  }

  /** Returns this loop's connections to a server. */
  ServerPool pool(Cluster cluster, Member member) {
    ServerPool pool = pools.get(member);
    if (pool == null || !pool.protocol().equals(cluster.config().protocol())) {
      if (pool != null) {
        pool.close();
      }
      pool = new ServerPool(this, cluster, member.endpoint());
      pools.put(member, pool);
    }
    return pool;
  }

  /** Returns the number of connected clients. Thread-safe. */
  int clientCount() {
    return clientCount;
  }

  /** Returns the counter of idle HTTP/1.1 connections to servers. Thread-safe. */
  AtomicInteger idleConnections() {
    return idleConnections;
  }

  void add(ClientSession client) {
    clients.add(client);
    clientCount = clients.size();
  }

  void remove(ClientSession client) {
    clients.remove(client);
    clientCount = clients.size();
  }

  /** Returns the time of the last check. */
  long coarseNanos() {
    return coarseNanos;
  }

  /** Returns the time after a duration from now. */
  long deadline(long nanos) {
    return context.nanoTime() + nanos;
  }
}
