package io.ashlar.loadbalancer.proxy.listener;

import io.ashlar.loadbalancer.proxy.relay.ProxyLoop;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import io.ashlar.loadbalancer.proxy.transport.MemoryBudget;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.loadbalancer.proxy.upstream.ServerPools;
import io.netty.channel.socket.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The clients of one event loop, and the periodic check of that loop. Confined to the event loop,
 * unless stated otherwise.
 */
final class ClientSessions {
  private final ProxyLoop loop;
  private final Set<ClientSession> sessions = new HashSet<>();
  private final Future<?> checks;
  private volatile int count;

  ClientSessions(ProxyLoop loop) {
    this.loop = loop;
    this.checks =
        loop.resources()
            .eventLoop()
            .scheduleWithFixedDelay(
                this::check,
                LoopResources.CHECK_MILLIS,
                LoopResources.CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  ServerPools pools() {
    return loop.pools();
  }

  /** Returns the number of connected clients. Thread-safe. */
  int count() {
    return count;
  }

  void accept(SocketChannel socket, int listenerIndex) {
    ClientSession session = new ClientSession(loop, socket, listenerIndex);
    MemoryBudget.Share memory = loop.resources().memory();
    sessions.add(session);
    memory.add(session);
    count = sessions.size();
    socket
        .closeFuture()
        .addListener(closed -> {
          sessions.remove(session);
          memory.remove(session);
          count = sessions.size();
        });
    session.start();
  }

  private void check() {
    long now = loop.resources().tick();
    for (ClientSession session : List.copyOf(sessions)) {
      try {
        session.check(now);
        // An uncaught exception would cancel the periodic check, and with it all timeouts.
      } catch (RuntimeException e) {
        MessageChannel.warnIfUnexpected(e);
        session.close();
      }
    }
    loop.pools().check(now);
    loop.resources().memory().enforce();
  }

  /** Closes all connections, and returns when that is done. Called by another thread. */
  void stop() {
    checks.cancel(false);
    loop.resources()
        .eventLoop()
        .submit(() -> {
          List.copyOf(sessions).forEach(ClientSession::stop);
          loop.pools().close();
        })
        .awaitUninterruptibly();
  }
}
