package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The TLS setup of the operations page, with certificates that Netty generates. */
class MutualTlsTest {
  interface Identity {
    String whoAmI();
  }

  @Test
  void bothSidesShowTheirCertificates(@TempDir Path folder) throws Exception {
    X509Bundle issuer =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=shop authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle node =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=node")
            .addSanDnsName("localhost")
            .buildIssuedBy(issuer);
    Path certificate = Files.writeString(folder.resolve("node.crt"), node.getCertificatePathPEM());
    Path key = Files.writeString(folder.resolve("node.key"), node.getPrivateKeyPEM());
    Path authority = Files.writeString(folder.resolve("ca.crt"), issuer.getRootCertificatePEM());
    // snippet: tls
    Tls tls = Tls.ofIdentity(certificate, key).withTrust(authority);
    TcpTransport transport =
        TcpTransport.builder().tls(tls.withClientAuth(Tls.ClientAuth.REQUIRED)).build();
    // end
    try (transport;
        RpcServer server =
            RpcServer.builder()
                .transport(transport)
                .service(Identity.class, () -> RpcServer.currentCall().peer().getName())
                .build();
        RpcClient client =
            RpcClient.builder().transport(transport).address("localhost", server.port()).build()) {
      assertThat(client.service(Identity.class).whoAmI()).isEqualTo("CN=node");
    }
  }
}
