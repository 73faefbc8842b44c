package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to each kind of connection while the proxy stops. */
@Tag("server")
class PlannedStopTest {
  private static final String YAML =
      """
      listen: ['127.0.0.1:0', {address: '127.0.0.1:0', certificates: %s}]
      admin: none
      threads: 1
      warmUp: 0s
      drainTimeout: 10m
      headTimeout: 10m
      clusters: {a: {endpoints: '%s'}}
      routes: [{path: /slow, cluster: a}, {respond: {body: hello}}]
      """;

  private final CompletableFuture<Void> mayRespond = new CompletableFuture<>();
  private Origin origin;
  private Certificates certificates;
  private ReverseProxy proxy;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    origin =
        Origin.responding(request -> {
          mayRespond.join();
          return Origin.response(200, "late");
        });
    certificates = new Certificates(folder);
    String yaml = YAML.formatted(certificates.issue("a", "a", "a.example"), origin);
    proxy = ReverseProxy.start(ProxyConfig.parse("test", yaml));
  }

  @AfterEach
  void stop() throws IOException {
    mayRespond.complete(null);
    proxy.close();
    origin.close();
  }

  /**
   * Begins the stop, and returns once the proxy has checked its connections: it closes an idle one
   * at its first check.
   */
  private CompletableFuture<Void> beginStop() throws IOException {
    try (Client idle = new Client(proxy.address())) {
      idle.get("/").response();
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(proxy::close, task -> new Thread(task).start());
      assertThat(idle.rest()).isEmpty();
      return stopped;
    }
  }

  @Test
  void slowRequestsInFlightGetTheirResponses() throws IOException {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      clients.add(new Client(proxy.address()).request("POST /slow", "Content-Length: 0"));
    }
    await().until(() -> origin.requests.size() == clients.size());

    CompletableFuture<Void> stopped = beginStop();
    mayRespond.complete(null);

    for (Client client : clients) {
      try (client) {
        assertThat(client.response()).startsWith("HTTP/1.1 200").endsWith("late");
      }
    }
    stopped.join();
  }

  /**
   * Clients do not retry on a new connection, so the proxy must not close it at its first check.
   */
  @Test
  void newConnectionMayStillBeginItsFirstRequest() throws IOException {
    try (Client client = new Client(proxy.address())) {
      beginStop();

      assertThat(client.get("/").response()).contains("Connection: close").endsWith("hello");
    }
  }

  @Test
  void newConnectionMayStillBeginItsHandshake() throws Exception {
    try (Socket socket = new Socket("127.0.0.1", proxy.addresses().get(1).getPort())) {
      Proxies.get(proxy, "/"); // The listeners share a thread, which has now accepted the socket.
      beginStop();

      try (Client client = new Client(certificates.layerOver(socket))) {
        assertThat(client.get("/").response()).endsWith("hello");
      }
    }
  }

  @Test
  void newHttp2ConnectionMayStillOpenItsFirstStream() throws Exception {
    try (Http2Client client = new Http2Client(proxy.address())) {
      client.flush();
      beginStop();

      assertThat(client.get("/").response()).endsWith("hello");
    }
  }

  @Test
  void silentConnectionDoesNotHoldTheStopForTheWholeDrainTimeout() throws IOException {
    try (Client silent = new Client(proxy.address())) {
      CompletableFuture<Void> stopped = beginStop();

      assertThat(silent.rest()).isEmpty();
      stopped.join();
    }
  }
}
