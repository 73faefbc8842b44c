package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One side ends its data, with a FIN or with the closing message of TLS, and the other goes on. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class HalfCloseTest {
  private static final String PLAIN =
      "timeout: none\nclusters: {a: {endpoints: '127.0.0.1:%d'}}\nroutes: [{cluster: a}]\n";
  private static final String TLS =
      """
      timeout: none
      clusters: {a: {endpoints: '127.0.0.1:%d', tls: {ca: '%s', serverName: a.example}}}
      routes: [{cluster: a}]
      """;

  @TempDir Path folder;
  private ServerSocket listener;

  @BeforeEach
  void listen() throws IOException {
    listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    listener.setSoTimeout(60_000);
  }

  @AfterEach
  void stop() throws IOException {
    listener.close();
  }

  /** Fails if the server's FIN makes the proxy silently discard the rest of the client's data. */
  @ParameterizedTest
  @ValueSource(strings = {"auto", "nio"})
  void tunnelCarriesDataToAServerThatHasEndedItsOwn(String transport) throws IOException {
    try (ReverseProxy proxy =
            Proxies.start("transport: %s\n" + PLAIN, transport, listener.getLocalPort());
        Client client = upgrade(new Client(proxy.address()));
        Client server = new Client(listener.accept())) {
      openTunnel(client, server);

      server.send("first").socket.shutdownOutput();
      assertThat(client.rest()).isEqualTo("first");
      client.send("second").socket.shutdownOutput();

      assertThat(server.rest()).isEqualTo("second");
      Proxies.awaitAdmin(proxy, "/metrics", "client_connections 0.0\n");
      assertThat(Proxies.admin(proxy, "/status")).contains("\"causes\":{}");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "nio"})
  void tunnelEndsWhenItsClientWritesToAClosedServer(String transport) throws IOException {
    try (ReverseProxy proxy =
            Proxies.start("transport: %s\n" + PLAIN, transport, listener.getLocalPort());
        Client client = upgrade(new Client(proxy.address()))) {
      try (Client server = new Client(listener.accept())) {
        openTunnel(client, server);
      }
      client.rest();

      await()
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> {
            boolean isEnded = Proxies.admin(proxy, "/status").contains("\"inFlight\":0");
            if (!isEnded) {
              client.send("more");
            }
            return isEnded;
          });
    }
  }

  /** Fails if the closing message of TLS is ignored unless a FIN follows it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingMessageOfTlsHalfClosesATunnel(boolean serverEndsFirst) throws Exception {
    Certificates certificates = new Certificates(folder);
    try (ReverseProxy proxy =
            Proxies.start(
                "listen: {address: '127.0.0.1:0', certificates: %s}\n" + TLS,
                certificates.issue("a", "a", "a.example"),
                listener.getLocalPort(),
                folder.resolve("ca.crt"));
        Socket front = new Socket(proxy.address().getAddress(), proxy.address().getPort());
        Client client = upgrade(new Client(certificates.layerOver(front)));
        Socket back = listener.accept();
        Client server = serve(certificates, back)) {
      openTunnel(client, server);
      Client first = serverEndsFirst ? server : client;
      Client second = serverEndsFirst ? client : server;

      first.send("first").socket.shutdownOutput();
      assertThat(second.rest()).isEqualTo("first");
      second.send("second").socket.shutdownOutput();

      assertThat(first.rest()).isEqualTo("second");
      Proxies.awaitAdmin(proxy, "/metrics", "client_connections 0.0\n");
    }
  }

  /** Fails if a server that waits for the proxy's closing message causes a timeout. */
  @Test
  void closingMessageOfTlsEndsAResponseWithoutALength() throws Exception {
    Certificates certificates = new Certificates(folder);
    certificates.issue("a", "a", "a.example");
    try (ReverseProxy proxy =
            Proxies.start(TLS, listener.getLocalPort(), folder.resolve("ca.crt"));
        Client client = new Client(proxy.address()).get("/");
        Socket back = listener.accept();
        Client server = serve(certificates, back)) {
      server.head();

      server.send("HTTP/1.1 200 OK\r\n\r\nx").socket.shutdownOutput();

      assertThat(client.response()).endsWith("1\r\nx\r\n0\r\n\r\n");
    }
  }

  /**
   * Fails if {@code timeout: none} lets the tunnel of a client that has left stay open
   * indefinitely.
   */
  @Test
  void halfClosedTunnelKeepsItsTunnelTimeout() throws IOException {
    AtomicLong nanos = new AtomicLong();
    try (ReverseProxy proxy =
            ReverseProxy.start(Proxies.yaml(PLAIN, listener.getLocalPort()), Map.of(), nanos::get);
        Client client = upgrade(new Client(proxy.address()));
        Client server = new Client(listener.accept())) {
      openTunnel(client, server);
      client.socket.shutdownOutput();
      server.rest();

      nanos.addAndGet(TimeUnit.HOURS.toNanos(1));

      Proxies.awaitCause(proxy, "tunnel-timeout", 1);
    }
  }

  private static Client upgrade(Client client) throws IOException {
    return client.request("GET /", "Connection: upgrade", "Upgrade: tcp");
  }

  private static Client serve(Certificates certificates, Socket socket) throws Exception {
    SSLSocket tls = certificates.layerOver(socket);
    tls.setUseClientMode(false);
    return new Client(tls);
  }

  private static void openTunnel(Client client, Client server) throws IOException {
    server.head();
    server.send("HTTP/1.1 101 Go\r\nUpgrade: tcp\r\n\r\n");
    client.head();
  }
}
