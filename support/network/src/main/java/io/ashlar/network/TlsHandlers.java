package io.ashlar.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.log.ThrottledLog;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Creates the TLS handlers of new connections, from certificates that may be replaced. */
final class TlsHandlers {

  private static final long LOG_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_LOGGED = 32;

  private final Tls options;

  private final TlsContext context;
  private final HandshakeExecutor handshakes;

  /** The failed handshakes that were logged in the last minute. */
  @GuardedBy("this")
  private final ThrottledLog log =
      new ThrottledLog(
          LoggerFactory.getLogger("io.ashlar.network.TcpConnection"), "TLS", MAX_LOGGED);

  @GuardedBy("this")
  private long loggedSince = System.nanoTime();

  TlsHandlers(Tls options, ThreadFactory handshakeThreads) {
    this.options = options;
    this.context = TlsContext.of(options);
    this.handshakes = new HandshakeExecutor(handshakeThreads);
  }

  HandshakeExecutor handshakes() {
    return handshakes;
  }

  SslHandler forClient(InetSocketAddress address, Executor handshakeSteps) {
    return new SslHandler(
        context.newClientEngine(address.getHostString(), address.getPort()), handshakeSteps);
  }

  SslHandler forServer(Executor handshakeSteps) {
    return new SslHandler(context.newServerEngine(), handshakeSteps);
  }

  /** Checks that this side can be a server. */
  void requireServerOptions() {
    options.requireServerOptions();
  }

  /**
   * Logs a failed handshake at a limited rate, because a peer with a bad certificate keeps trying.
   */
  synchronized void logFailure(String failure) {
    long now = System.nanoTime();
    if (now - loggedSince > LOG_PERIOD_NANOS) {
      loggedSince = now;
      log.startPeriod();
    }
    log.warn(failure, null);
  }
}
