package io.ashlar.examples.shop.launch;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** The self-signed certificate of the split shop. */
public final class Certificate {
  private Certificate() {}

  /** Creates {@code localhost.crt} and {@code localhost.key} unless they exist. */
  static Path createIn(Path directory) {
    Path certificate = directory.resolve("localhost.crt");
    if (Files.exists(certificate)) {
      return certificate;
    }
    try {
      X509Bundle bundle =
          new CertificateBuilder()
              .ecp256()
              .subject("CN=localhost")
              .addSanDnsName("localhost")
              .notAfter(Instant.now().plus(Duration.ofDays(3_650)))
              .setIsCertificateAuthority(true)
              .buildSelfSigned();
      Files.writeString(directory.resolve("localhost.key"), bundle.getPrivateKeyPEM());
      return Files.writeString(certificate, bundle.getCertificatePEM());
    } catch (Exception e) {
      throw new IllegalStateException("cannot create " + certificate + ": " + e, e);
    }
  }

  /** {@return a client that trusts the certificate in a file, if that file exists} */
  public static HttpClient client(Path certificate) {
    HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (Files.exists(certificate)) {
      PemSslStoreDetails trusted = PemSslStoreDetails.forCertificate("file:" + certificate);
      client.sslContext(SslBundle.of(new PemSslStoreBundle(null, trusted)).createSslContext());
    }
    return client.build();
  }
}
