package io.ashlar.network;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a {@link TcpTransport}, as PEM files.
 *
 * <pre>{@code
 * Tls tls = Tls.ofIdentity(Path.of("node.crt"), Path.of("node.key")).withTrust(Path.of("ca.crt"));
 * }</pre>
 *
 * <p>Changed files are noticed within a second and used for new connections, so that certificates
 * can be renewed while the process runs. A client always checks that the server's certificate was
 * issued for the name it connects to.
 *
 * @param certificates the file of this side's certificate chain, or null for a client without one
 * @param privateKey the file of the private key, unencrypted PKCS #8, or null
 * @param trusted the file of the certificates that this side trusts, or null for the JDK's
 * @param mutual whether a server accepts only clients with a trusted certificate
 */
public record Tls(
    @Nullable Path certificates,
    @Nullable Path privateKey,
    @Nullable Path trusted,
    boolean mutual) {
  /**
   * Checks that the certificate has a key.
   *
   * @param certificates see the record
   * @param privateKey see the record
   * @param trusted see the record
   * @param mutual see the record
   */
  public Tls {
    if ((certificates == null) != (privateKey == null)) {
      throw new IllegalArgumentException(
          "certificates=" + certificates + ", privateKey=" + privateKey + ", must be set together");
    }
  }

  /**
   * Returns the options of a client without a certificate, which trusts the JDK's authorities.
   *
   * @return the options
   */
  public static Tls ofDefaults() {
    return new Tls(null, null, null, false);
  }

  /**
   * Returns options with a certificate for this side. Servers need one.
   *
   * @param certificates the file of the certificate chain
   * @param privateKey the file of its key, unencrypted PKCS #8
   * @return the options
   */
  public static Tls ofIdentity(Path certificates, Path privateKey) {
    return new Tls(
        Objects.requireNonNull(certificates, "certificates"),
        Objects.requireNonNull(privateKey, "privateKey"),
        null,
        false);
  }

  /**
   * Returns these options with the authorities that this side trusts.
   *
   * @param certificates the file of their certificates
   * @return the changed options
   */
  public Tls withTrust(Path certificates) {
    return new Tls(this.certificates, privateKey, certificates, mutual);
  }

  /**
   * Returns these options for a server that accepts only clients with a trusted certificate.
   *
   * @return the changed options
   */
  public Tls withMutual() {
    return new Tls(certificates, privateKey, trusted, true);
  }
}
