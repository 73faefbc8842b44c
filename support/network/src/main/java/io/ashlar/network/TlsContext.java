package io.ashlar.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates TLS engines from {@link Tls} options, and reloads their PEM files when they change.
 *
 * <p>All engines have one profile: TLS 1.3, or TLS 1.2 with forward secrecy (ECDHE) and an AEAD
 * cipher (AES-GCM or ChaCha20-Poly1305). Only an {@link SSLContext} of the application keeps its
 * own settings.
 *
 * <p>The files are checked at most once per second, when an engine is created. While the new files
 * are incomplete or invalid, the previous certificates stay in use. Existing engines are not
 * affected. Thread-safe.
 */
public final class TlsContext {
  private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private static final Pattern CIPHER_SUITES =
      Pattern.compile(
          "TLS_(ECDHE_(ECDSA|RSA)_WITH_)?(AES_(128|256)_GCM|CHACHA20_POLY1305)_SHA(256|384)");

  private final Tls options;

  /** The modification times and sizes of the files in use. */
  @GuardedBy("this")
  private List<Object> versions;

  @GuardedBy("this")
  private long lastCheck = System.nanoTime();

  @GuardedBy("this")
  private SSLContext context;

  @GuardedBy("this")
  private List<String> hostNames;

  @GuardedBy("this")
  private Optional<Instant> expiry;

  private TlsContext(Tls options) throws IOException, GeneralSecurityException {
    this.options = options;
    versions = versions();
    context = options.load();
    hostNames = options.hostNames();
    expiry = options.expiry();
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
    return withProfile(engine);
  }

  /** {@return a new server engine, which requests client certificates if the options require it} */
  public SSLEngine newServerEngine() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    if (options.clientAuth() == Tls.ClientAuth.REQUIRED) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(options.clientAuth() == Tls.ClientAuth.OPTIONAL);
    }
    return withProfile(engine);
  }

  /**
   * Returns the DNS names of this side's current certificate, for selecting a certificate by SNI.
   *
   * @return the subject alternative names in lower case, including wildcards; empty without a
   *     certificate, or if the options come from an {@link SSLContext}
   */
  public synchronized List<String> hostNames() {
    refresh();
    return hostNames;
  }

  /**
   * {@return when this side's current certificate or one of its issuers in the chain expires} It is
   * empty without a certificate, or if the options come from an {@link SSLContext}.
   */
  public synchronized Optional<Instant> expiry() {
    refresh();
    return expiry;
  }

  /** {@return the options from which this context was created} */
  public Tls options() {
    return options;
  }

  /**
   * Makes every further handshake of a connection fail. In TLS 1.2, a peer could otherwise demand
   * any number of signatures on one connection (CVE-2011-1473). TLS 1.3 has no renegotiation.
   *
   * @param engine an engine whose first handshake has ended
   */
  public static void forbidRenegotiation(SSLEngine engine) {
    if (!engine.getSession().getProtocol().equals("TLSv1.3")) {
      // The JDK's own switch is a system property, which would affect the whole application.
      engine.setEnabledCipherSuites(new String[0]);
    }
  }

  private SSLEngine withProfile(SSLEngine engine) {
    if (!options.hasOwnProtocols()) {
      engine.setEnabledProtocols(PROTOCOLS);
      engine.setEnabledCipherSuites(
          Stream.of(engine.getEnabledCipherSuites())
              .filter(CIPHER_SUITES.asMatchPredicate())
              .toArray(String[]::new));
    }
    return engine;
  }

  private synchronized SSLContext context() {
    refresh();
    return context;
  }

  @GuardedBy("this")
  private void refresh() {
    long now = System.nanoTime();
    if (now - lastCheck < CHECK_INTERVAL_NANOS) {
      return;
    }
    lastCheck = now;
    try {
      List<Object> current = versions();
      if (!current.equals(versions)) {
        List<String> names = options.hostNames();
        Optional<Instant> notAfter = options.expiry();
        context = options.load();
        hostNames = names;
        expiry = notAfter;
        versions = current;
        LOG.info("loaded new certificates: {}", options);
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      LOG.warn(
          "keeping the current certificates, because the new ones cannot be used: {}", options, e);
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
