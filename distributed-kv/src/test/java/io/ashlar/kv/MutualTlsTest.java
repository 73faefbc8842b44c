package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Tls;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes over connections on which both sides present a certificate. */
@Tag("long")
class MutualTlsTest {
  @TempDir Path directory;

  private Tls tls(String name, X509Bundle authority) throws Exception {
    X509Bundle identity =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=" + name)
            .addSanDnsName("localhost")
            .buildIssuedBy(authority);
    Path certificate =
        Files.writeString(directory.resolve(name + ".crt"), identity.getCertificatePathPEM());
    Path key = Files.writeString(directory.resolve(name + ".key"), identity.getPrivateKeyPEM());
    Path trusted =
        Files.writeString(directory.resolve(name + ".pem"), authority.getRootCertificatePEM());
    return Tls.ofIdentity(certificate, key).withTrust(trusted);
  }

  @Test
  void nodesReplicateOverMutualTls() throws Exception {
    X509Bundle authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a", "b")) {
      KvNode a =
          cluster.add(KvNode.builder(cluster.cluster("a").withTls(tls("a", authority))).build());
      KvNode b =
          cluster.add(KvNode.builder(cluster.cluster("b").withTls(tls("b", authority))).build());
      String large = "v".repeat(100_000); // several TLS records

      a.bucket("last", String.class, String.class).put("k", large);

      assertThat(b.bucket("last", String.class, String.class).get("k")).isEqualTo(large);
    }
  }
}
