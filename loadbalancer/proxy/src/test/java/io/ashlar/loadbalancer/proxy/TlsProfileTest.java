package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class TlsProfileTest {
  private Certificates certificates;
  private ReverseProxy proxy;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    certificates = new Certificates(folder);
    proxy =
        Proxies.start(
            "listen: {address: '127.0.0.1:0', certificates: %s}\nroutes: [{respond: 204}]",
            certificates.issue("a", "a", "a"));
  }

  @AfterEach
  void stop() {
    proxy.close();
  }

  private SSLSocket connect(String cipher) throws Exception {
    return certificates.connect(
        proxy.address(),
        "a",
        "http/1.1",
        options -> options.setCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_" + cipher}));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientCannotRenegotiate(boolean resumes) throws Exception {
    try (SSLSocket socket = connect("AES_128_GCM_SHA256");
        Client client = new Client(socket)) {
      assertThat(client.get("/").head()).startsWith("HTTP/1.1 204");
      if (!resumes) {
        socket.getSession().invalidate();
      }

      assertThatThrownBy(
              () -> {
                socket.startHandshake();
                for (int i = 0; i < 3; i++) {
                  client.get("/").head();
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void rejectsCiphersWithoutAead() {
    assertThatThrownBy(() -> connect("AES_128_CBC_SHA256")).isInstanceOf(IOException.class);
  }

  @Test
  void reportsWhenTheCertificateExpires() throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    new ProxyMetrics(proxy).bindTo(registry);
    try (SSLSocket socket = connect("AES_128_GCM_SHA256")) {
      Instant expiry =
          ((X509Certificate) socket.getSession().getPeerCertificates()[0])
              .getNotAfter()
              .toInstant();

      assertThat((long) registry.get("ashlar.proxy.certificate.expiry.seconds").gauge().value())
          .as("the authority is a little older")
          .isBetween(expiry.getEpochSecond() - 600, expiry.getEpochSecond());
    }
  }
}
