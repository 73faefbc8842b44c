package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.rpc.Resources.Task;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The TLS setup of the operations page, with certificates that Netty generates. */
class MutualTlsTest {
  @RegisterExtension final Resources resources = new Resources();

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
    TcpTransport transport = TcpTransport.builder().tls(tls).build();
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
      RpcClient anonymous =
          resources.connect(
              server, patient().tls(Tls.ofDefaults().withTrust(authority)).failFast());
      assertThatThrownBy(anonymous.service(Identity.class)::whoAmI)
          .isInstanceOfSatisfying(
              RpcException.class,
              rejected -> assertThat(rejected.code()).isEqualTo(StatusCode.UNAVAILABLE));
    }
  }

  @Test
  @Tag("long")
  @Timeout(60)
  void serverWithMutualTlsAnswersProbesAndKeepsItsProcessAlive() throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=own")
            .addSanDnsName("localhost")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    KeyStore keys = own.toKeyStore("secret".toCharArray());
    Tls tls =
        Tls.ofIdentity(keys, "secret".toCharArray())
            .withTrust(keys)
            .withClientAuth(Tls.ClientAuth.REQUIRED);
    TcpTransport transport = resources.closing(TcpTransport.builder().tls(tls).build());
    RpcServer server =
        resources.serve(
            RpcServer.builder()
                .transport(transport)
                .service(Task.class, () -> RpcServer.currentCall().peer().getName()));

    try (Socket probe = new Socket("localhost", server.port())) {
      probe.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertThat(probe.getInputStream().readAllBytes()).asString(UTF_8).startsWith("HTTP/1.1 200");
    }
    assertThat(resources.connect(server, patient().tls(tls)).service(Task.class).run())
        .isEqualTo("CN=own");
    assertThat(Thread.getAllStackTraces().keySet())
        .anyMatch(
            thread -> !thread.isDaemon() && thread.getName().contains("-" + server.port() + "-"));
    assertThatThrownBy(() -> resources.connect(server, patient().tls(tls).transport(transport)))
        .hasMessageContaining("both set");
    assertThatThrownBy(
            RpcServer.builder().service(Task.class, () -> "").tls(tls).transport(transport)::build)
        .hasMessageContaining("both set");
  }
}
