package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(NettyLeaks.class)
class AdminServerTest {
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

  private static String get(ReverseProxy proxy, String path) throws IOException {
    try (Client client = new Client(proxy.adminAddress().orElseThrow())) {
      return client.get(path).response();
    }
  }

  @Test
  void pictureOfTheRingOmitsADrainedServer() throws IOException {
    String yaml =
        """
        listen: 127.0.0.1:0
        admin: 127.0.0.1:0
        clusters: {shop: {policy: ring, key: path, endpoints: ['127.0.0.1:1', '127.0.0.1:2 drain']}}
        routes: [{cluster: shop}]
        """;
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy =
            ReverseProxy.start(
                ProxyConfig.parse("lb", yaml.replace(":1'", ":" + origin.port() + "'")))) {
      assertThat(get(proxy, "/ring?cluster=shop")).contains("members: 1;");
    }
  }

  @Test
  void showsMetricsAndStatus() throws IOException {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.with("", "    policy: ring\n    key: path\n", origin);
        Client client = new Client(proxy.address())) {
      client.get("/").response();
      Proxies.awaitAdmin(proxy, "/metrics", "ashlar_proxy_idle_connections 1.0\n");
      String id = "127.0.0.1:" + origin.port();

      assertThat(get(proxy, "/metrics"))
          .contains(
              "ashlar_proxy_requests_total{cluster=\"shop\",status=\"2xx\"} 1.0\n",
              "ashlar_proxy_request_duration_seconds_bucket{cluster=\"shop\",le=\"+Inf\"} 1\n",
              "ashlar_proxy_request_duration_seconds_count{cluster=\"shop\"} 1\n",
              "ashlar_proxy_endpoint_healthy{cluster=\"shop\",endpoint=\"" + id + "\"} 1.0\n",
              "ashlar_proxy_client_connections 1.0\n");
      assertThat(get(proxy, "/status"))
          .contains("\"policy\":\"ring\"", "\"id\":\"" + id + "\",\"health\":\"HEALTHY\"");
      assertThat(get(proxy, "/explain?cluster=shop&key=%2Fa")).contains("> " + id);
      assertThat(get(proxy, "/ring?cluster=shop")).contains("<svg", "Keys of shop");
      assertThat(get(proxy, "/")).contains("<title>Ashlar proxy</title>");
      assertThat(get(proxy, "/health")).contains("200 OK").endsWith("ok\n");
      assertThat(get(proxy, "/ready")).contains("200 OK");
      assertThat(get(proxy, "/nothing")).contains("404");
      assertThat(get(proxy, "/ring?cluster=x")).contains("404");
      assertThat(get(proxy, "/explain")).contains("404");
      try (Client admin = new Client(proxy.adminAddress().orElseThrow())) {
        admin.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");
        assertThat(admin.response()).contains("405");
      }
    }
  }

  /** Fails if another site can change the policy in the browser of an administrator. */
  @Test
  void policyChangesRequireASameOriginRequest() throws IOException {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.of(origin)) {
      String own = "Host: 127.0.0.1:9900\r\nX-Ashlar-Page: 1\r\n";

      assertThat(setPolicy(proxy, "shop", "ring", own)).contains("200 OK").endsWith("ring\n");
      assertThat(get(proxy, "/status")).contains("\"policy\":\"ring\"");
      assertThat(setPolicy(proxy, "shop", "best", own)).contains("400").contains("no policy named");
      assertThat(setPolicy(proxy, "x", "ring", own)).contains("404");
      assertThat(setPolicy(proxy, "shop", "random", "Host: 127.0.0.1:9900\r\n")).contains("403");
      assertThat(setPolicy(proxy, "shop", "random", "Host: evil.example\r\nX-Ashlar-Page: 1\r\n"))
          .contains("403");
      assertThat(get(proxy, "/status")).contains("\"policy\":\"ring\"");
    }
  }

  private static String setPolicy(ReverseProxy proxy, String cluster, String name, String fields)
      throws IOException {
    try (Client client = new Client(proxy.adminAddress().orElseThrow())) {
      String target = "/policy?cluster=" + cluster + "&name=" + name;
      client.send("POST " + target + " HTTP/1.1\r\n" + fields + "Content-Length: 0\r\n\r\n");
      return client.response();
    }
  }

  @Test
  void metricsPassTheCheckOfPrometheus() throws Exception {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.of(origin)) {
      String response = get(proxy, "/metrics");
      Process promtool = null;
      try {
        promtool =
            new ProcessBuilder("promtool", "check", "metrics").redirectErrorStream(true).start();
      } catch (IOException e) {
        Assumptions.abort("promtool is not installed (Debian package prometheus)");
      }
      try (OutputStream metrics = promtool.getOutputStream()) {
        metrics.write(response.substring(response.indexOf("\r\n\r\n") + 4).getBytes(UTF_8));
      }

      assertThat(new String(promtool.getInputStream().readAllBytes(), UTF_8)).isEmpty();
      assertThat(promtool.waitFor()).isZero();
    }
  }

  @Test
  @Tag("long")
  void isNotReadyWithoutAHealthyServer() throws IOException {
    Origin dead = new Origin(FreePorts.next(), (request, out) -> false);
    dead.close();
    try (ReverseProxy proxy = Proxies.with("", "    check: /\n", dead);
        Client client = new Client(proxy.address())) {
      await().until(() -> get(proxy, "/ready").startsWith("HTTP/1.1 503"));
      assertThat(client.get("/").rest()).startsWith("HTTP/1.1 502");
    }
  }

  /** Fails if a client can write lines of its own. */
  @Test
  void logsEachRequestAsJson(@TempDir Path folder) throws IOException {
    Path log = folder.resolve("access.log");
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.with("accessLog: " + log + "\n", "", origin);
        Client client = new Client(proxy.address())) {
      client.get("/a\"b").response();
      client.get("/c").response();
    }

    List<String> lines = Files.readAllLines(log);
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0))
        .startsWith("{\"time\":\"")
        .contains(
            "\"client\":\"127.0.0.1\",\"method\":\"GET\",\"target\":\"/a\\\"b\",\"cluster\":\"shop\"",
            "\"status\":200,\"bytes\":2,",
            "\"attempts\":1,\"protocol\":\"HTTP/1.1\",\"host\":\"shop.example\",\"userAgent\":\"\",\"requestId\":\"");
  }

  @Test
  void respondsDespiteAnIncompleteRequest() throws IOException {
    try (Origin origin = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.of(origin);
        Client incomplete = new Client(proxy.adminAddress().orElseThrow());
        Client other = new Client(proxy.adminAddress().orElseThrow())) {
      incomplete.send("GET /hea");
      other.socket.setSoTimeout(5_000);

      assertThat(other.get("/health").response()).endsWith("ok\n");
    }
  }
}
