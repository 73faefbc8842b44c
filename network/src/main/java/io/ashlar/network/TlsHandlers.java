package io.ashlar.network;

import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the TLS handlers of new connections, from certificates that may be replaced. */
final class TlsHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(TlsHandlers.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_LOGGED = 32;
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final Tls options;

  /** The times and sizes of the files in use; guarded by this object, as the context is. */
  private List<Object> versions;

  private long lastCheck = System.nanoTime();
  private SSLContext context;

  /** The failed handshakes that were logged in the last minute; guarded by this object. */
  private final Set<String> logged = new HashSet<>();

  private long loggedSince = System.nanoTime();

  TlsHandlers(Tls options) {
    this.options = options;
    try {
      versions = versions();
      context = options.load();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UncheckedIOException(new IOException("cannot use " + options + ": " + e, e));
    }
  }

  SslHandler forClient(InetSocketAddress address) {
    SSLEngine engine = context().createSSLEngine(address.getHostString(), address.getPort());
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // verifies the host name
    engine.setSSLParameters(parameters);
    return handlerOf(engine);
  }

  SslHandler forServer() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    if (options.clientAuth() == Tls.ClientAuth.REQUIRED) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(options.clientAuth() == Tls.ClientAuth.OPTIONAL);
    }
    return handlerOf(engine);
  }

  private SslHandler handlerOf(SSLEngine engine) {
    if (!options.hasOwnProtocols()) {
      engine.setEnabledProtocols(PROTOCOLS);
    }
    return new SslHandler(engine);
  }

  private synchronized SSLContext context() {
    refresh();
    return context;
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

  /** Keeps the old certificates while the new ones are incomplete or invalid. */
  private void refresh() {
    long now = System.nanoTime();
    if (now - lastCheck < CHECK_NANOS) {
      return;
    }
    lastCheck = now;
    try {
      List<Object> current = versions();
      if (!current.equals(versions)) {
        context = options.load();
        versions = current;
        LOG.info("uses new certificates: {}", options);
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      LOG.warn("keeps its certificates, because the new ones cannot be used: {}", options, e);
    }
  }

  private List<Object> versions() throws IOException {
    List<Object> found = new ArrayList<>();
    for (Path file : options.files()) {
      found.add(Files.getLastModifiedTime(file));
      found.add(Files.size(file));
    }
    return found;
  }
}
