package io.ashlar.network;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.LogCapture;
import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.Principal;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The same promises over encrypted connections, and those of certificates. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class TlsTransportTest extends TransportContractTest {
  /** Creating keys and signatures takes longer than most of these tests. */
  private static final Map<Object, X509Bundle> BUNDLES = new HashMap<>();

  private final List<Transport> transports = new ArrayList<>();
  @TempDir private Path folder;
  private X509Bundle authority;
  private Transport client;
  private Transport server;

  @BeforeEach
  void startTransports() throws Exception {
    authority = bundle("ours", () -> authority("ours"));
    client = transport(identity("client", authority, "client").withTrust(trust(authority, "ca")));
    server =
        transport(
            identity("server", authority, "localhost")
                .withTrust(trust(authority, "ca"))
                .withClientAuth(Tls.ClientAuth.REQUIRED));
  }

  @AfterEach
  void closeTransports() {
    transports.forEach(Transport::close);
  }

  private static X509Bundle bundle(Object key, Callable<X509Bundle> factory) throws Exception {
    if (!BUNDLES.containsKey(key)) {
      BUNDLES.put(key, factory.call());
    }
    return BUNDLES.get(key);
  }

  private static X509Bundle authority(String name) throws Exception {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name + " authority")
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private Tls identity(String file, X509Bundle issuer, String host) throws Exception {
    CertificateBuilder builder =
        new CertificateBuilder().ecp256().subject("CN=" + file).addSanDnsName(host);
    if (host.equals("localhost")) {
      builder.addSanIpAddress("127.0.0.1");
    }
    X509Bundle bundle = bundle(List.of(file, issuer, host), () -> builder.buildIssuedBy(issuer));
    Path certificates = folder.resolve(file + ".crt");
    Path key = folder.resolve(file + ".key");
    Files.writeString(certificates, bundle.getCertificatePathPEM());
    Files.writeString(key, bundle.getPrivateKeyPEM());
    return Tls.ofIdentity(certificates, key);
  }

  private Path trust(X509Bundle issuer, String file) throws IOException {
    return Files.writeString(folder.resolve(file + ".pem"), issuer.getRootCertificatePEM());
  }

  private Transport transport(Tls tls) {
    Transport transport = TcpTransport.builder().tls(tls).build();
    transports.add(transport);
    return transport;
  }

  @Override
  protected Transport client() {
    return client;
  }

  @Override
  protected Transport server() {
    return server;
  }

  @Override
  protected InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  @Override
  protected void await(BooleanSupplier condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(2)).until(condition::getAsBoolean);
  }

  @Test
  void mutualTlsIdentifiesBothSides() {
    Recorder handler = connect();
    AtomicReference<Principal> seenByClient = new AtomicReference<>();
    AtomicReference<Principal> seenByServer = new AtomicReference<>();
    handler.run(connection -> seenByClient.set(connection.peer()));
    accepted().run(connection -> seenByServer.set(connection.peer()));

    await(() -> seenByClient.get() != null && seenByServer.get() != null);
    assertThat(seenByClient.get().getName()).isEqualTo("CN=server");
    assertThat(seenByServer.get().getName()).isEqualTo("CN=client");
  }

  /** Otherwise a hundred handshakes a second could take the whole event loop of a Raft leader. */
  @Test
  void slowHandshakeNeitherBlocksTheEventLoopNorLosesTheBytesBehindIt() throws Exception {
    Semaphore verdict = new Semaphore(0);
    Transport slow =
        transport(
            Tls.ofContext(contextThatAwaits(verdict)).withClientAuth(Tls.ClientAuth.REQUIRED));
    Recorder receiver = new Recorder();
    Recorder sender = new Recorder();
    sender.connection =
        client.connect(
            slow.listen(address(), connection -> receiver).address(), connection -> sender);

    try {
      // In TLS 1.3, a client sends before the server has checked its certificate.
      await(() -> sender.opened && verdict.hasQueuedThreads());
      sender.write("last words");
      sender.run(Connection::close);
      await(() -> sender.closes.get() == 1);
      assertThat(slow.executor().submit(() -> "responsive").get(1, TimeUnit.MINUTES))
          .isEqualTo("responsive");
    } finally {
      verdict.release();
    }

    await(() -> receiver.closes.get() == 1);
    assertThat(receiver.text()).isEqualTo("last words");
  }

  private SSLContext contextThatAwaits(Semaphore verdict) throws Exception {
    X509TrustManager trust =
        new X509TrustManager() {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String type) {
            verdict.acquireUninterruptibly();
          }

          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type) {}

          @Override
          public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
          }
        };
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        BUNDLES
            .get(List.of("server", authority, "localhost"))
            .toKeyManagerFactory()
            .getKeyManagers(),
        new X509TrustManager[] {trust},
        null);
    return context;
  }

  /** Returns what a client learns that tries to connect to a server. */
  private IOException rejection(Transport from, Transport to) {
    Listener listener = to.listen(address(), connection -> new Recorder());
    Recorder handler = new Recorder();
    from.connect(listener.address(), connection -> handler);
    await(() -> handler.closes.get() == 1);
    return handler.cause;
  }

  @Test
  void certificateForAnotherNameIsRejected() throws Exception {
    Transport impostor = transport(identity("other", authority, "other.example"));

    assertThat(rejection(client, impostor)).hasStackTraceContaining("No subject alternative");
  }

  @Test
  void certificateOfAnUnknownAuthorityIsRejected() throws Exception {
    Transport untrusted = transport(identity("untrusted", authority("their"), "localhost"));

    assertThat(rejection(client, untrusted))
        .hasMessageContaining("Tls.withTrust")
        .hasStackTraceContaining("PKIX path");
  }

  @Test
  void clientWithoutATrustedCertificateIsNotServed() throws Exception {
    Transport anonymous = transport(Tls.ofDefaults().withTrust(trust(authority, "ca")));
    Recorder served = new Recorder();
    Listener listener = server.listen(address(), connection -> served);
    Recorder handler = new Recorder();

    anonymous.connect(listener.address(), connection -> handler);

    await(() -> handler.closes.get() == 1 && served.closes.get() == 1);
    assertThat(served.opened).isFalse();
  }

  @Test
  void transportWithoutACertificateCannotListen() {
    Transport anonymous = transport(Tls.ofDefaults());

    assertThatThrownBy(() -> anonymous.listen(address(), connection -> new Recorder()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Tls.ofIdentity");
  }

  @Test
  void reportsAServerWithoutTls() throws Exception {
    try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Recorder handler = new Recorder();
      client.connect(
          new InetSocketAddress("localhost", plain.getLocalPort()), connection -> handler);
      try (Socket accepted = plain.accept()) {
        accepted.getOutputStream().write("HTTP/1.1 400 Bad Request".getBytes(US_ASCII));
        await(() -> handler.closes.get() == 1);
      }

      assertThat(handler.cause).hasMessageContaining("does not speak TLS");
    }
  }

  /** A load balancer does so every second, which must not fill the log. */
  @Test
  void healthCheckThatOnlyConnectsCausesNoWarning() throws Exception {
    try (LogCapture log = LogCapture.of(TcpConnection.class)) {
      Recorder served = new Recorder();
      Listener listener = server.listen(address(), connection -> served);

      new Socket(listener.address().getAddress(), listener.address().getPort()).close();

      await(() -> served.closes.get() == 1);
      assertThat(log.events()).isEmpty();
    }
  }

  @Test
  void renewedCertificateIsUsedForNewConnections() throws Exception {
    Tls first = identity("renewed", authority("former"), "localhost");
    Transport renewing = transport(first);
    assertThat(rejection(client, renewing)).isNotNull();
    Tls second = identity("renewed", authority, "localhost");
    for (Path file : List.of(second.certificates(), second.privateKey())) {
      Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));
    }

    Listener listener = renewing.listen(address(), connection -> new Recorder());
    await(() -> {
      Recorder handler = new Recorder();
      client.connect(listener.address(), connection -> handler);
      await(() -> handler.opened || handler.closes.get() == 1);
      return handler.opened;
    });
  }

  /** With the JDK's authorities, any certificate from a public authority would be admitted. */
  @Test
  void serverThatAuthenticatesClientsMustNameItsAuthorities() throws Exception {
    Transport mutual =
        transport(
            identity("server", authority, "localhost").withClientAuth(Tls.ClientAuth.REQUIRED));

    assertThatThrownBy(() -> mutual.listen(address(), connection -> new Recorder()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Tls.withTrust");
  }

  @Test
  void invalidFilesAreNamed() throws IOException {
    Path broken = Files.writeString(folder.resolve("broken.pem"), "no certificate");

    assertThatThrownBy(() -> transport(Tls.ofIdentity(broken, broken)))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("broken.pem");
  }

  /**
   * Fails if TLS reads on to the end of the stream, and the connection ends without its last bytes.
   */
  @Test
  void pausedReaderGetsTheLastBytesAfterTheOtherSideHasClosed() {
    Recorder sender = connect(recorder -> recorder.connection().pauseReading());
    sender.write("abc");
    sender.run(Connection::close);
    await(() -> sender.closes.get() > 0);

    accepted().run(Connection::resumeReading);

    await(() -> accepted().closes.get() > 0);
    assertThat(accepted().text()).isEqualTo("abc");
    assertThat(accepted().cause).isNull();
  }
}
