package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.conventions.NettyLeaks;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NettyLeaks.class)
@Tag("long")
class Http2Test {
  private static final String TO_HTTP2 =
      "clusters: {a: {endpoints: '127.0.0.1:%d', protocol: http2}}\nroutes: [{cluster: a}]";
  private static final String ONE = "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]\n";

  @Test
  void downgradesBodiesCookiesAndTrailers() throws Exception {
    try (Origin origin =
            Origin.of(
                "HTTP/1.1 200 OK\r\nKeep-Alive: 1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Sum: 9\r\n\r\n");
        ReverseProxy proxy = Proxies.start(ONE, origin);
        Http2Client client = new Http2Client(proxy.address())) {
      assertThat(
              client
                  .request("POST", "/", "hi", ":authority", "a", "cookie", "a=1", "cookie", "b=2")
                  .response())
          .matches(":status: 200\ndate: .+ GMT\nokx-sum: 9\n");
      assertThat(origin.lastRequest())
          .contains("Host: a\r\n", "cookie: a=1; b=2\r\n", "Via: 2 ")
          .endsWith("2\r\nhi\r\n0\r\n\r\n");
    }
  }

  static Stream<List<String>> smuggled() {
    return Stream.of(
        List.of("/", "x", "y\r\nz: 1"),
        List.of("/", "x\r\nz", "1"),
        List.of("/", "x:y", "1"),
        List.of("/ HTTP/1.1\r\nx: y", "x", "1"),
        List.of("/a b", "x", "1"),
        List.of("http://b/", "x", "1"),
        List.of("/", "host", "other"),
        List.of("/", "transfer-encoding", "chunked"),
        List.of("/", "content-length", "1"),
        List.of("/", "content-length", "3"),
        List.of("/", "content-length", "2, 2"),
        List.of("/", "connection", "x"));
  }

  @ParameterizedTest
  @MethodSource("smuggled")
  void downgradeSmugglesNothing(List<String> parts) throws Exception {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.start(ONE, origin);
        Http2Client client = new Http2Client(proxy.address())) {
      assertThat(
              client
                  .request(
                      "POST", parts.get(0), "hi", ":authority", "a", parts.get(1), parts.get(2))
                  .response())
          .matches("(?s)RST 1|:status: 400.*");
      assertThat(origin.requests)
          .noneMatch(request -> request.endsWith("hi") || request.endsWith("0\r\n\r\n"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset", "ping", "settings", "continuation"})
  void floodEndsTheConnection(String kind) throws Exception {
    try (Origin origin = Origin.of("");
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', maxRequests: 1}}\nroutes: [{cluster: a}]",
                origin);
        Client holder = new Client(proxy.address());
        Http2Client client = new Http2Client(proxy.address())) {
      holder.get("/"); // The streams wait in the queue, and open no connections.
      await().until(() -> origin.requests.size() == 1);
      if (kind.equals("continuation")) {
        client.frame(Http2Client.HEADERS, 0, 1, new byte[0]);
      }
      for (int i = 0; i < 3_000; i++) {
        switch (kind) {
          case "reset" -> client.get("/").cancel();
          case "ping" -> client.frame(Http2Client.PING, 0, 0, new byte[8]);
          case "settings" -> client.frame(Http2Client.SETTINGS, 0, 0, new byte[0]);
          default -> client.frame(Http2Client.CONTINUATION, 0, 1, new byte[0]);
        }
      }
      assertThat(client.response()).isEqualTo("GOAWAY 11");
      Proxies.awaitCause(proxy, "http2-flood", 1);
    }
  }

  @Test
  void limitsCountStreams() throws Exception {
    try (Origin origin = Origin.of("");
        ReverseProxy proxy = Proxies.start("maxConnectionsPerClient: 2\n" + ONE, origin);
        Http2Client client = new Http2Client(proxy.address())) {
      assertThat(client.get("/").get("/").get("/").response()).startsWith(":status: 429");
    }
  }

  @Test
  void slowResponseDoesNotBlockOtherStreams() throws Exception {
    try (Origin origin =
            Origin.responding(
                request -> request.contains("/slow") ? "" : Origin.response(200, "fast"));
        ReverseProxy proxy = Proxies.start(ONE, origin);
        Http2Client client = new Http2Client(proxy.address())) {
      assertThat(client.get("/slow").get("/fast").response()).endsWith("fast");
    }
  }

  @Test
  void idleConnectionEndsWithGoAway() throws Exception {
    try (ReverseProxy proxy = Proxies.start("idleTimeout: 10ms\nroutes: [{respond: 204}]");
        Http2Client client = new Http2Client(proxy.address())) {
      assertThat(client.get("/").response()).matches(":status: 204\ndate: .+ GMT\n");
      assertThat(client.response()).isEqualTo("GOAWAY 0");
    }
  }

  /** HTTP/1.1 to HTTP/2 and back, with a body that exceeds the windows of its streams. */
  @Test
  void clientsShareOneConnectionToAServer() throws Exception {
    String body = "0123456789abcdef".repeat(1 << 17);
    try (Origin origin =
            Origin.responding(request ->
                Origin.response(200, request.substring(request.indexOf("\r\n\r\n") + 4)));
        ReverseProxy back = Proxies.start(ONE, origin);
        ReverseProxy front = Proxies.start(TO_HTTP2, back.address().getPort());
        Client one = new Client(front.address());
        Client two = new Client(front.address())) {
      // Until the server has enlarged the window of the connection, the upload would exhaust it,
      // and the proxy would rightly open another connection for the second client.
      two.get("/").response();

      one.request("POST /", "Content-Length: " + body.length()).send(body);
      assertThat(two.get("/").response()).startsWith("HTTP/1.1 200");
      assertThat(one.response().endsWith("\r\n\r\n" + body)).isTrue();
      assertThat(Proxies.admin(back, "/metrics")).contains("client_connections 1.0\n");
    }
  }

  @Test
  void opensAnotherConnectionAtTheStreamLimitOfAServer() throws Exception {
    try (Origin origin =
            Origin.responding(
                request -> request.contains("/slow") ? "" : Origin.response(200, "fast"));
        ReverseProxy back = Proxies.start("maxStreams: 1\n" + ONE, origin);
        ReverseProxy front = Proxies.start(TO_HTTP2, back.address().getPort());
        Http2Client client = new Http2Client(front.address())) {
      assertThat(client.get("/slow").get("/fast").response()).endsWith("fast");
      assertThat(Proxies.admin(back, "/metrics")).contains("client_connections 2.0\n");
    }
  }

  @Test
  void truncatedResponseResetsTheStreamOnEveryHop() throws Exception {
    try (Origin origin =
            new Origin((request, out) -> {
              out.write(
                  "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n"
                      .getBytes(UTF_8));
              return false;
            });
        ReverseProxy back = Proxies.start(ONE, origin);
        ReverseProxy front = Proxies.start(TO_HTTP2, back.address().getPort());
        Http2Client client = new Http2Client(front.address())) {
      assertThat(client.get("/").response()).isEqualTo("RST 2");
      Proxies.awaitCause(front, "truncated-response", 1);
    }
  }

  @Test
  void serverWithoutHttp2IsReportedWithItsCause() throws Exception {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.start(TO_HTTP2, origin.port())) {
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 502");
      assertThat(Proxies.admin(proxy, "/status")).contains("no HTTP/2 settings from the server");
    }
  }

  @Test
  void passesH2spec(@TempDir Path folder) throws Exception {
    String binary = System.getProperty("ashlar.h2spec", "");
    assumeTrue(!binary.isEmpty(), "-Dashlar.h2spec does not name the program h2spec");
    try (Origin origin = Origin.named("Hello, world!");
        ReverseProxy proxy =
            Proxies.start(
                "listen: {address: '127.0.0.1:0', certificates: %s}\n" + ONE,
                new Certificates(folder).issue("a", "a", "localhost"),
                origin)) {
      Process h2spec =
          new ProcessBuilder(
                  binary,
                  "--tls",
                  "--insecure",
                  "--strict",
                  "--port",
                  "" + proxy.address().getPort())
              .redirectErrorStream(true)
              .start();
      String report = new String(h2spec.getInputStream().readAllBytes(), UTF_8);
      assertThat(report.replaceAll("(?s).*Failures:", ""))
          .contains("146 passed, 0 skipped, 0 failed");
    }
  }

  /**
   * Fails if queued uploads use up the window of their connection, which would stall the running
   * ones.
   */
  @Test
  void waitingUploadsDoNotBlockOtherStreams() throws Exception {
    try (Origin silent = Origin.of("");
        Origin origin = Origin.named("a");
        ReverseProxy proxy =
            Proxies.start(
                """
                timeout: none
                clusters: {a: {endpoints: '%s'}, full: {endpoints: '%s', maxRequests: 1, responseTimeout: none}}
                routes: [{path: /full, cluster: full}, {cluster: a}]
                """,
                origin, silent);
        Http2Client client = new Http2Client(proxy.address())) {
      client.get("/full");
      for (int i = 0; i < 100; i++) {
        client.upload("/full", 3, 16_000);
      }

      assertThat(client.request("POST", "/", "hi", ":authority", "a").response()).endsWith("a");
    }
  }
}
