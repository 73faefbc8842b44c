package io.ashlar.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates TLS engines from {@link Tls} options, and reloads their PEM files when they change.
 *
 * <p>The files are checked at most once per second, when an engine is created. While the new files
 * are incomplete or invalid, the previous certificates stay in use. Existing engines are not
 * affected. Thread-safe.
 */
public final class TlsContext {
  private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final Tls options;

  // Guarded by this object.
  /** The modification times and sizes of the files in use. */
  private List<Object> versions;

  private long lastCheck = System.nanoTime();
  private SSLContext context;
  private List<String> hostNames;

  private TlsContext(Tls options) throws IOException, GeneralSecurityException {
    this.options = options;
    versions = versions();
    context = options.load();
    hostNames = options.hostNames();
  }

  /**
   * Loads the certificates.
   *
   * @param options the certificates and their use
   * @return a new context
   * @throws UncheckedIOException if a file cannot be read, or a key does not match its certificate
   */
  public static TlsContext of(Tls options) {
    try {
      return new TlsContext(Objects.requireNonNull(options, "options"));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UncheckedIOException(new IOException("cannot use " + options + ": " + e, e));
    }
  }

  /**
   * Creates the engine of a client, which verifies the server's certificate and host name.
   *
   * @param host the name or IP address for which the certificate must be issued; a name is sent by
   *     SNI
   * @param port the server's port, for the resumption of sessions
   * @return a new engine
   */
  public SSLEngine newClientEngine(String host, int port) {
    SSLEngine engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // verifies the host name
    engine.setSSLParameters(parameters);
    return withProtocols(engine);
  }

  /** {@return a new engine of a server, which requests client certificates as the options say} */
  public SSLEngine newServerEngine() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    if (options.clientAuth() == Tls.ClientAuth.REQUIRED) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(options.clientAuth() == Tls.ClientAuth.OPTIONAL);
    }
    return withProtocols(engine);
  }

  /**
   * Returns the DNS names of this side's current certificate, for a choice by SNI.
   *
   * @return the subject alternative names in lower case, including wildcards; empty without a
   *     certificate, or if the options come from an {@link SSLContext}
   */
  public synchronized List<String> hostNames() {
    refresh();
    return hostNames;
  }

  private SSLEngine withProtocols(SSLEngine engine) {
    if (!options.hasOwnProtocols()) {
      engine.setEnabledProtocols(PROTOCOLS);
    }
    return engine;
  }

  private synchronized SSLContext context() {
    refresh();
    return context;
  }

  private void refresh() {
    long now = System.nanoTime();
    if (now - lastCheck < CHECK_NANOS) {
      return;
    }
    lastCheck = now;
    try {
      List<Object> current = versions();
      if (!current.equals(versions)) {
        List<String> names = options.hostNames();
        context = options.load();
        hostNames = names;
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

  @Override
  public String toString() {
    return "TlsContext[" + options + "]";
  }
}
