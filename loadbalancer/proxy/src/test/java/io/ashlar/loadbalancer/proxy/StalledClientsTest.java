package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A proxy with its default limits, in a process with little memory. */
@Tag("long")
@Timeout(3_600)
@ExtendWith(ChildOutputOnFailure.class)
class StalledClientsTest {
  private static final int STREAMS = 128;

  @Test
  void stalledStreamsDoNotExhaustMemory(@TempDir Path folder) throws Exception {
    int port = FreePorts.nextRange(2);
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
    Path log = folder.resolve("log");
    try (Http2Origin origin = new Http2Origin(StalledClientsTest::respond);
        ChildJvm proxy =
            ChildJvm.builder(ProxyApp.class)
                .jvmArguments(
                    "-Xmx" + Tier.select(64, 64, 256) + "m",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:TieredStopAtLevel=1")
                .arguments(
                    "--config",
                    Files.writeString(
                            folder.resolve("proxy.yaml"),
                            """
                            {listen: '127.0.0.1:%d', admin: '127.0.0.1:%d', warmUp: 0s,
                             clusters: {a: {endpoints: '%s', protocol: http2}}, routes: [{cluster: a}]}
                            """
                                .formatted(port, port + 1, origin))
                        .toString())
                .logTo(log)
                .timeLimit(Duration.ofHours(1))
                .start()) {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(() -> Proxies.request(address, "GET /").startsWith("HTTP/1.1 200"));
      for (boolean uploads : List.of(false, true)) {
        List<Http2Client> stalled = new ArrayList<>();
        try (Client bystander = new Client(address)) {
          for (int i = Tier.select(12, 12, 1_000); i > 0; i--) {
            stalled.add(stall(address, uploads));
            assertThat(bystander.get("/").response()).startsWith("HTTP/1.1 200");
            assertThat(Proxies.request(address, "GET /")).startsWith("HTTP/1.1 200");
          }
        } finally {
          for (Http2Client client : stalled) {
            client.close();
          }
        }
      }

      proxy.requireAlive();
      assertThat(Proxies.request(new InetSocketAddress("127.0.0.1", port + 1), "GET /metrics"))
          .containsPattern("cause=\"memory-budget\"} [1-9]");
    }
    assertThat(log).content().doesNotContain("OutOf", "unexpected error");
  }

  private static Http2Client stall(InetSocketAddress address, boolean uploads) throws IOException {
    Http2Client client = new Http2Client(address);
    try {
      client.setStreamWindow(1);
      for (int stream = 0; stream < STREAMS; stream++) {
        if (uploads) {
          client.upload("/", 4, 16_000);
        } else {
          client.get("/endless");
        }
      }
      client.flush();
    } catch (SocketException e) { // The proxy has shed this connection already.
    }
    return client;
  }

  private static void respond(Http2Origin.Request request, OutputStream out) throws IOException {
    if (request.path().equals("/")) {
      out.write(request.ok());
      return;
    }
    out.write(request.head());
    for (int i = 0; i < 4; i++) {
      out.write(Http2Origin.frame(Http2Client.DATA, 0, request.stream(), new byte[16_384]));
    }
  }

  /** Fails if such connections pile up, because every request would search through all of them. */
  @Test
  void closesAnIdleServerConnectionWhoseWindowIsUsedUp() throws IOException {
    try (Http2Origin origin = new Http2Origin((request, out) -> out.write(request.ok()));
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', protocol: http2, poolTimeout: 1h}}\nroutes: [{cluster: a}]",
                origin)) {
      String wholeWindow = "x".repeat(65_535);

      assertThat(Proxies.send(proxy, "POST /", wholeWindow)).startsWith("HTTP/1.1 200");

      await().until(() -> origin.closedConnections.get() == 1);
    }
  }

  @Test
  void shedsAStalledHttp1DownloadAndKeepsAnIdleClient() throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
              byte[] part = new byte[1 << 16];
              while (true) {
                out.write(part);
              }
            });
        ReverseProxy proxy =
            Proxies.start(
                "memoryBudget: 1MiB\nclusters: {a: {endpoints: '%s'}}\nroutes: [{path: /endless, cluster: a}, {respond: 204}]",
                origin);
        Client idle = new Client(proxy.address())) {
      List<Client> stalled = new ArrayList<>();
      try {
        for (int i = 0; i < 32; i++) {
          stalled.add(new Client(proxy.address()).get("/endless"));
        }
        await()
            .untilAsserted(() ->
                assertThat(Proxies.admin(proxy, "/metrics"))
                    .containsPattern("cause=\"memory-budget\"} [1-9]"));

        assertThat(idle.get("/").head()).startsWith("HTTP/1.1 204");
      } finally {
        for (Client client : stalled) {
          client.close();
        }
      }
    }
  }

  @Test
  void trailersCountAgainstTheBudget() throws IOException {
    try (Http2Origin origin = new Http2Origin((request, out) -> out.write(request.head()));
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', protocol: http2}}\nroutes: [{cluster: a}]",
                origin);
        Http2Client client = new Http2Client(proxy.address())) {
      MeterRegistry registry = new SimpleMeterRegistry();
      new ProxyMetrics(proxy).bindTo(registry);
      for (int i = 0; i < 100; i++) {
        client.upload("/", 0, 0);
        client.trailers(60);
      }
      client.flush();

      await()
          .until(
              registry.get("ashlar.proxy.memory.used.bytes").gauge()::value,
              used -> used > 1_500_000);
    }
  }

  @Test
  void http1TrailersCountUntilTheResponseHasEnded() throws IOException {
    CompletableFuture<String> response = new CompletableFuture<>();
    try (Origin origin = Origin.responding(request -> response.join());
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      MeterRegistry registry = new SimpleMeterRegistry();
      new ProxyMetrics(proxy).bindTo(registry);
      Gauge usedBytes = registry.get("ashlar.proxy.memory.used.bytes").gauge();

      client
          .request("PUT /", "Transfer-Encoding: chunked")
          .send("0\r\nX: " + "a".repeat(30_000) + "\r\n\r\n");
      await().until(() -> origin.requests.size() == 1 && usedBytes.value() > 30_000);
      response.complete(Origin.response(200, ""));

      await().until(usedBytes::value, used -> used < 10_000);
    }
  }

  /**
   * Fails if a pending connection keeps its cancelled request, which the budget no longer counts.
   */
  @Test
  void cancelledRequestsOpenNoConnections() throws Exception {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.of(origin);
        Http2Client client = new Http2Client(proxy.address())) {
      for (int i = 0; i < 100; i++) {
        client.get("/").cancel();
      }

      assertThat(client.get("/").response()).endsWith("a");
      assertThat(origin.connections).hasValueLessThan(10);
    }
  }
}
