package io.ashlar.network;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** An authority that issues certificates as PEM files. */
public final class Certificates {
  private final Path folder;
  private final X509Bundle authority;

  /** Creates an authority that writes into a folder. */
  public Certificates(Path folder) throws Exception {
    this.folder = folder;
    this.authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(trusted(), authority.getRootCertificatePEM());
  }

  /** Returns the file of the authority's certificate. */
  public Path trusted() {
    return folder.resolve("authority.pem");
  }

  /** Issues a certificate for {@code localhost} with a common name. */
  public X509Bundle issue(String name, UnaryOperator<CertificateBuilder> options) {
    try {
      CertificateBuilder builder =
          new CertificateBuilder().ecp256().subject("CN=" + name).addSanDnsName("localhost");
      return options.apply(builder).buildIssuedBy(authority);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the options of a node with a new certificate. */
  public Tls tls(String name) {
    X509Bundle bundle = issue(name, UnaryOperator.identity());
    return tls(bundle.getCertificatePathPEM(), bundle.getPrivateKeyPEM());
  }

  /** Returns the options of a node with the given files. */
  public Tls tls(String certificates, String key) {
    try {
      return Tls.ofIdentity(
              Files.writeString(Files.createTempFile(folder, "", ".crt"), certificates),
              Files.writeString(Files.createTempFile(folder, "", ".key"), key))
          .withTrust(trusted());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
