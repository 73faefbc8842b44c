package io.ashlar.network;

import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Creates the TLS handlers of new connections, from certificates that may be replaced. */
final class TlsHandlers {

  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_LOGGED = 32;

  private final Tls options;

  private final TlsContext context;

  /** The failed handshakes that were logged in the last minute; guarded by this object. */
  private final Set<String> logged = new HashSet<>();

  private long loggedSince = System.nanoTime();

  TlsHandlers(Tls options) {
    this.options = options;
    this.context = TlsContext.of(options);
  }

  SslHandler forClient(InetSocketAddress address) {
    return new SslHandler(context.newClientEngine(address.getHostString(), address.getPort()));
  }

  SslHandler forServer() {
    return new SslHandler(context.newServerEngine());
  }

  /** Checks that this side can be a server. */
  void requireIdentity() {
    if (!options.canServe()) {
      throw new IllegalStateException("a server needs a certificate: Tls.ofIdentity");
    }
  }

  /** Returns whether to log a failed handshake. A peer with a bad certificate keeps trying. */
  synchronized boolean shouldLog(String failure) {
    long now = System.nanoTime();
    if (now - loggedSince > LOG_NANOS) {
      loggedSince = now;
      logged.clear();
    }
    return logged.size() < MAX_LOGGED && logged.add(failure);
  }
}
