package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The forms in which certificates and keys are accepted. */
class TlsTest {
  private static final char[] PASSWORD = "secret".toCharArray();

  private Certificates authority;

  @BeforeEach
  void createAuthority(@TempDir Path folder) throws Exception {
    authority = new Certificates(folder);
  }

  /** Returns the name that a server sees when it connects to itself. */
  private static String connect(Tls tls) throws Exception {
    CompletableFuture<String> name = new CompletableFuture<>();
    HandlerFactory handlers =
        connection ->
            new ConnectionHandler() {
              @Override
              public void onOpen() {
                name.complete(String.valueOf(connection.peer()));
              }

              @Override
              public void onRead(ByteBuffer bytes) {}

              @Override
              public void onClosed(IOException cause) {
                name.complete(String.valueOf(cause));
              }
            };
    Tls mutual = tls.withClientAuth(Tls.ClientAuth.REQUIRED);
    try (Transport transport = TcpTransport.builder().tls(mutual).build()) {
      Listener listener = transport.listen(new InetSocketAddress("localhost", 0), handlers);
      transport.connect(Addresses.parse("localhost:" + listener.address().getPort()), handlers);
      return name.get(60, TimeUnit.SECONDS);
    }
  }

  /** Returns the key as {@code openssl} writes it with {@code -traditional}. */
  private static String traditional(String label, X509Bundle bundle) {
    byte[] pkcs8 = bundle.getKeyPair().getPrivate().getEncoded();
    int algorithm = contentOf(pkcs8, 0) + 3;
    int key = contentOf(pkcs8, algorithm + 2 + pkcs8[algorithm + 1]);
    String text =
        Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, key, pkcs8.length));
    return "-----BEGIN %s PRIVATE KEY-----%n%s%n-----END %1$s PRIVATE KEY-----%n"
        .formatted(label, text);
  }

  private static int contentOf(byte[] der, int element) {
    return element + 2 + (der[element + 1] < 0 ? der[element + 1] & 0x7F : 0);
  }

  @Test
  @Tag("long")
  void acceptsKeysInPkcs1AndSec1() throws Exception {
    X509Bundle rsa = authority.issue("rsa", CertificateBuilder::rsa2048);
    X509Bundle ec = authority.issue("ec", CertificateBuilder::ecp256);

    assertThat(connect(authority.tls(rsa.getCertificatePathPEM(), traditional("RSA", rsa))))
        .isEqualTo("CN=rsa");
    assertThat(connect(authority.tls(ec.getCertificatePathPEM(), traditional("EC", ec))))
        .isEqualTo("CN=ec");
  }

  @Test
  void acceptsKeyStoresAndAContext() throws Exception {
    X509Bundle bundle = authority.issue("node", UnaryOperator.identity());
    KeyStore store = bundle.toKeyStore(PASSWORD);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD);
    TrustManagerFactory trust = bundle.toTrustManagerFactory();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);

    assertThat(connect(Tls.ofIdentity(store, PASSWORD).withTrust(store))).isEqualTo("CN=node");
    assertThat(connect(Tls.ofContext(context))).isEqualTo("CN=node");
    assertThat(Tls.ofIdentity(store, PASSWORD).toString()).doesNotContain("secret");
    assertThatThrownBy(() -> Tls.ofContext(context).withTrust(store))
        .hasMessageContaining("own trust");
  }

  @Test
  void acceptsAnEd25519Pair(@TempDir Path folder) throws Exception {
    X509Bundle pair =
        authority.issue("a", builder -> builder.algorithm(CertificateBuilder.Algorithm.ed25519));
    Path certificate = Files.writeString(folder.resolve("crt"), pair.getCertificatePathPEM());
    Path key = Files.writeString(folder.resolve("key"), pair.getPrivateKeyPEM());

    assertThat(new Credentials.PemFiles(certificate, key).keyManagers()).isNotEmpty();
  }

  @Test
  void rejectsAChainThatIsCutWithinItsSecondCertificate(@TempDir Path folder) throws Exception {
    String one = authority.issue("a", UnaryOperator.identity()).getCertificatePEM().strip() + "\n";
    Path file = folder.resolve("chain");
    Credentials chain = new Credentials.PemFiles(file, null);

    for (int length = 1; length < one.indexOf("-----END") + "-----END".length(); length++) {
      Files.writeString(file, one + one.substring(0, length));

      assertThatThrownBy(chain::load)
          .hasMessageContaining(
              "chain, line %d: the certificate is cut off", one.lines().count() + 1);
    }
    Files.write(file, new byte[5 << 20]);
    assertThatThrownBy(chain::load).hasMessageContaining("larger than 4 MiB");
  }

  /** RFC 7468 permits any text around the certificates, and OpenSSL's client prints some. */
  @Test
  void ignoresTextOutsideTheCertificates(@TempDir Path folder) throws Exception {
    String one = authority.issue("a", UnaryOperator.identity()).getCertificatePEM().strip() + "\n";
    Path file = folder.resolve("chain");
    Credentials chain = new Credentials.PemFiles(file, null);

    for (String text :
        new String[] {
          "---\n", "# Paste from -----BEGIN CERTIFICATE-----\n", one.replaceAll("(?m)^", "# ")
        }) {
      Files.writeString(file, text + one + text);

      assertThat(chain.load().size()).isEqualTo(1);
    }
    for (String cut :
        new String[] {one + "-----BEGIN CERT\n", one.strip() + one.substring(0, 99)}) {
      Files.writeString(file, cut);

      assertThatThrownBy(chain::load).hasMessageContaining("the certificate is cut off");
    }
  }

  @Test
  void rejectsAKeyThatDoesNotMatchItsCertificate() {
    String certificate = authority.issue("a", UnaryOperator.identity()).getCertificatePathPEM();
    String otherKey = authority.issue("b", UnaryOperator.identity()).getPrivateKeyPEM();
    String otherAlgorithm =
        authority
            .issue("c", builder -> builder.algorithm(CertificateBuilder.Algorithm.ed25519))
            .getPrivateKeyPEM();

    for (String key : List.of(otherKey, otherAlgorithm)) {
      assertThatThrownBy(() -> connect(authority.tls(certificate, key)))
          .hasMessageContaining("the private key does not match the certificate");
    }
    assertThatThrownBy(() -> connect(authority.tls(certificate, certificate)))
        .hasMessageContaining("contains no unencrypted private key");
  }
}
