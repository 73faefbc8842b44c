package io.ashlar.network;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a {@link TcpTransport}: PEM files, key stores or an {@link SSLContext}.
 *
 * <pre>{@code
 * Tls tls = Tls.ofIdentity(Path.of("node.crt"), Path.of("node.key")).withTrust(Path.of("ca.crt"));
 * }</pre>
 *
 * <p>Changed PEM files are noticed within a second and used for new connections, so that
 * certificates can be renewed while the process runs. A key that does not match its certificate is
 * rejected when the transport is built. A client always checks that the server's certificate was
 * issued for the host it connects to.
 *
 * <p>Immutable.
 */
public final class Tls {
  /** Whether a server requests certificates from its clients. */
  public enum ClientAuth {
    /** Clients are anonymous. */
    NONE,
    /** A client may present a certificate, which must then be trusted. */
    OPTIONAL,
    /** Mutual TLS: each client must present a trusted certificate. */
    REQUIRED
  }

  /** The type of a subject alternative name: RFC 5280, section 4.2.1.6. */
  private static final int DNS_NAME = 2;

  private final @Nullable Credentials identity;
  private final @Nullable Credentials trust;
  private final @Nullable SSLContext context;

  /** Null unless the application has chosen a mode. */
  private final @Nullable ClientAuth clientAuth;

  private Tls(
      @Nullable Credentials identity,
      @Nullable Credentials trust,
      @Nullable SSLContext context,
      @Nullable ClientAuth clientAuth) {
    this.identity = identity;
    this.trust = trust;
    this.context = context;
    this.clientAuth = clientAuth;
  }

  /** {@return the options of a client without a certificate, which trusts the JDK's authorities} */
  public static Tls ofDefaults() {
    return new Tls(null, null, null, null);
  }

  /**
   * {@return options with a certificate for this side} Servers need one.
   *
   * @param certificates the PEM file of the certificate chain
   * @param privateKey the PEM file of its unencrypted key: PKCS #8, PKCS #1 or SEC 1
   */
  public static Tls ofIdentity(Path certificates, Path privateKey) {
    Credentials files =
        new Credentials.PemFiles(
            Objects.requireNonNull(certificates, "certificates"),
            Objects.requireNonNull(privateKey, "privateKey"));
    return new Tls(files, null, null, null);
  }

  /**
   * {@return options with the certificate and the key in a key store}
   *
   * @param keyStore for example from {@link KeyStore#getInstance(java.io.File, char[])}
   * @param password the password of the key; copied
   */
  public static Tls ofIdentity(KeyStore keyStore, char[] password) {
    Objects.requireNonNull(keyStore, "keyStore");
    return new Tls(new Credentials.Store(keyStore, password.clone()), null, null, null);
  }

  /**
   * {@return options that take certificates, trust, protocol versions and cipher suites from a
   * context}
   *
   * @param context initialized
   */
  public static Tls ofContext(SSLContext context) {
    return new Tls(null, null, Objects.requireNonNull(context, "context"), null);
  }

  /**
   * {@return these options with the authorities that this side trusts, instead of the JDK's}
   *
   * @param certificates the PEM file of their certificates
   * @throws IllegalStateException if the options come from a context
   */
  public Tls withTrust(Path certificates) {
    Objects.requireNonNull(certificates, "certificates");
    return trusting(new Credentials.PemFiles(certificates, null));
  }

  /**
   * {@return these options with the authorities that this side trusts, instead of the JDK's}
   *
   * @param trustStore contains their certificates
   * @throws IllegalStateException if the options come from a context
   */
  public Tls withTrust(KeyStore trustStore) {
    Objects.requireNonNull(trustStore, "trustStore");
    return trusting(new Credentials.Store(trustStore, new char[0]));
  }

  private Tls trusting(Credentials authorities) {
    if (context != null) {
      throw new IllegalStateException("an SSLContext has its own trust managers");
    }
    return new Tls(identity, authorities, null, clientAuth);
  }

  /**
   * {@return a copy with the given client authentication mode} Default: {@link ClientAuth#REQUIRED}
   * if these options have both an identity and {@linkplain #withTrust(Path) authorities}, and
   * otherwise {@link ClientAuth#NONE}. A server that requests certificates needs such authorities,
   * or a context.
   *
   * @param clientAuth {@link ClientAuth#REQUIRED} for mutual TLS
   */
  public Tls withClientAuth(ClientAuth clientAuth) {
    return new Tls(identity, trust, context, Objects.requireNonNull(clientAuth, "clientAuth"));
  }

  /** {@return whether a server requests certificates from its clients} */
  public ClientAuth clientAuth() {
    ClientAuth implied = identity != null && trust != null ? ClientAuth.REQUIRED : ClientAuth.NONE;
    return Objects.requireNonNullElse(clientAuth, implied);
  }

  /** {@return the PEM file of this side's certificate chain, or null if there is no such file} */
  public @Nullable Path certificates() {
    return identity instanceof Credentials.PemFiles files ? files.certificates() : null;
  }

  /** {@return the PEM file of this side's private key, or null if there is no such file} */
  public @Nullable Path privateKey() {
    return identity instanceof Credentials.PemFiles files ? files.privateKey() : null;
  }

  /** Checks that these options are complete enough for a server. */
  void requireServerOptions() {
    if (context != null) {
      return;
    } else if (identity == null) {
      throw new IllegalStateException("a server needs a certificate: Tls.ofIdentity");
    } else if (clientAuth() != ClientAuth.NONE && trust == null) {
      throw new IllegalStateException(
          "a server that authenticates clients would accept any certificate from a public authority: name your own authority with Tls.withTrust");
    }
  }

  boolean hasOwnProtocols() {
    return context != null;
  }

  /** Returns the files whose changes require a new context. */
  List<Path> files() {
    return Stream.concat(Stream.ofNullable(identity), Stream.ofNullable(trust))
        .flatMap(credentials -> credentials.files().stream())
        .toList();
  }

  /** Returns the DNS names of this side's certificates, in lower case. */
  List<String> hostNames() throws IOException, GeneralSecurityException {
    if (identity == null) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    KeyStore store = identity.load();
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate own) {
        Collection<List<?>> alternatives = own.getSubjectAlternativeNames();
        for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
          if (name.get(0).equals(DNS_NAME)) {
            names.add(name.get(1).toString().toLowerCase(Locale.ROOT));
          }
        }
      }
    }
    return List.copyOf(names);
  }

  /** Returns when the first certificate of this side's chains expires. */
  Optional<Instant> expiry() throws IOException, GeneralSecurityException {
    if (identity == null) {
      return Optional.empty();
    }
    List<Certificate> chains = new ArrayList<>();
    KeyStore store = identity.load();
    for (String alias : Collections.list(store.aliases())) {
      Certificate[] chain = store.getCertificateChain(alias);
      if (chain != null) {
        chains.addAll(List.of(chain));
      }
    }
    return chains.stream()
        .map(each -> ((X509Certificate) each).getNotAfter().toInstant())
        .min(Comparator.naturalOrder());
  }

  /** Reads and checks the certificates. */
  SSLContext load() throws IOException, GeneralSecurityException {
    if (context != null) {
      return context;
    }
    SSLContext loaded = SSLContext.getInstance("TLS");
    loaded.init(
        identity == null ? null : identity.keyManagers(),
        trust == null ? null : trust.trustManagers(),
        null);
    return loaded;
  }

  private List<@Nullable Object> values() {
    return Arrays.<@Nullable Object>asList(identity, trust, context, clientAuth());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Tls tls && values().equals(tls.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }

  @Override
  public String toString() {
    String source = context != null ? "SSLContext" : "identity=" + identity + ", trust=" + trust;
    return "Tls[" + source + ", clientAuth=" + clientAuth() + "]";
  }
}
