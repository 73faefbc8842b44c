package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS, health, sessions and protection. {@link RecipesTest} has the common routes. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class SiteFeaturesTest {
  private static final String CLUSTER =
      "clusters: {a: {endpoints: %s, %s}}\nroutes: [{cluster: a}]\n";

  @TempDir Path folder;

  @Test
  void selectsCertificatesBySniAndRenewsThem() throws Exception {
    Certificates ca = new Certificates(folder);
    try (ReverseProxy proxy =
        Proxies.start(
            "listen: {address: '127.0.0.1:0', certificates: [%s, %s, %s]}\nroutes: [{respond: 200}]",
            ca.issue("a", "default", "a.test"),
            ca.issue("b", "wildcard", "*.example"),
            ca.issue("c", "exact", "shop.example"))) {
      assertThat(ca.subject(proxy.address(), "shop.example")).isEqualTo("CN=exact");
      assertThat(ca.subject(proxy.address(), "blog.example")).isEqualTo("CN=wildcard");
      assertThat(ca.subject(proxy.address(), "other")).isEqualTo("CN=default");

      ca.issue("c", "renewed", "shop.example", "new.test");
      await().until(() -> ca.subject(proxy.address(), "new.test").equals("CN=renewed"));

      try (Client plain = new Client(proxy.address())) {
        plain.get("/");
        Proxies.awaitCause(proxy, "client-tls", 1);
      }
    }
  }

  @Test
  void rejectsACertificateThatCannotBeSelected() throws Exception {
    Certificates ca = new Certificates(folder);
    String certificates = ca.issue("a", "a", "a.test") + ", " + ca.issue("b", "b", "a.test");

    assertThatThrownBy(() ->
            Proxies.yaml("listen: {address: '127.0.0.1:0', certificates: [%s]}", certificates))
        .hasMessageContaining("certificates[1]: would never be used");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http1", "http2"})
  void verifiesServers(String protocol) throws Exception {
    Certificates ca = new Certificates(folder);
    try (ReverseProxy server =
        Proxies.start(
            "listen: {address: '127.0.0.1:0', certificates: %s}\nroutes: [{respond: {body: secret}}]",
            ca.issue("app", "app", "app"))) {
      String endpoint = "'127.0.0.1:" + server.address().getPort() + "'";
      String options =
          "protocol: "
              + protocol
              + ", check: {path: /, timeout: 1m}, tls: {ca: '"
              + folder.resolve("ca.crt")
              + "', serverName: %s}";
      try (ReverseProxy proxy = Proxies.start(CLUSTER, endpoint, options.formatted("app"))) {
        assertThat(Proxies.get(proxy, "/")).endsWith("secret");
        proxy.reload(Proxies.yaml(CLUSTER, endpoint, options.formatted("other")));
        assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 502");
        proxy.reload(Proxies.yaml(CLUSTER, endpoint, "tls: {serverName: app}"));
        assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 502");
        Proxies.awaitCause(proxy, "server-tls", 2);
      }
    }
  }

  @Test
  void backupServesOnlyWhileAllOthersAreDown() throws IOException {
    AtomicInteger status = new AtomicInteger(401);
    try (Origin main =
            Origin.responding(request ->
                Origin.response(request.contains("Host: probe") ? status.get() : 200, "main"));
        Origin spare = Origin.of(Origin.response(401, "spare"));
        ReverseProxy proxy =
            Proxies.start(
                CLUSTER,
                "['%s', '127.0.0.1:1', '%s backup']".formatted(main, spare),
                "check: {path: /up, host: probe, status: 401, interval: 20ms, timeout: 1m}")) {
      Proxies.awaitAdmin(proxy, "/status", "probe failed");
      for (int i = 0; i < 10; i++) {
        assertThat(Proxies.get(proxy, "/")).endsWith("main");
      }
      status.set(200);
      await().until(() -> Proxies.get(proxy, "/").endsWith("spare"));
      assertThat(Proxies.admin(proxy, "/status")).contains("health check: status 200");
    }
  }

  @Test
  void isReadyWhileOneOfSeveralClustersIsDown() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy =
            Proxies.start(
                "metrics: 127.0.0.1:0\nclusters: {a: {endpoints: '%s'}, b: {endpoints: '127.0.0.1:1', check: tcp}}\nroutes: [{cluster: a}]",
                origin)) {
      Proxies.awaitAdmin(proxy, "/ready?cluster=b", "503");
      InetSocketAddress readOnly = proxy.metricsAddress().orElseThrow();

      assertThat(Proxies.request(readOnly, "GET /ready")).startsWith("HTTP/1.1 200");
      assertThat(Proxies.request(readOnly, "POST /drain", "Host: localhost", "X-Ashlar-Page: 1"))
          .startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void onlyServerStillGetsRequestsWhileItIsEjected() throws IOException {
    try (Origin origin = Origin.of(Origin.response(503, ""));
        ReverseProxy proxy =
            Proxies.start(CLUSTER, "'" + origin + "'", "ejection: {duration: 1h}")) {
      for (int i = 0; i < 15; i++) {
        Proxies.get(proxy, "/");
      }
      assertThat(Proxies.admin(proxy, "/status")).contains("\"reasons\":\"ejected\"");
      assertThat(origin.requests).hasSize(15);
    }
  }

  @Test
  void cookieKeepsASessionOnItsServerUntilItIsDrained() throws IOException {
    try (Origin a = Origin.named("a");
        Origin b = Origin.named("b");
        ReverseProxy proxy =
            Proxies.start(
                "adminToken: 0123456789abcdef\n" + CLUSTER,
                "['%s', '%s']".formatted(a, b),
                "affinity: {cookie: s, maxAge: 1h}")) {
      String first = Proxies.get(proxy, "/", "Cookie: s=forged");
      String name = first.substring(first.length() - 1);
      String cookie =
          "Cookie: x=y; s=stale; " + first.replaceAll("(?s).*Set-Cookie: ([^;]*).*", "$1");
      assertThat(first).contains("HttpOnly", "Max-Age=3600").doesNotContain("127.0");
      for (int i = 0; i < 5; i++) {
        assertThat(Proxies.get(proxy, "/", cookie)).endsWith(name).doesNotContain("Set-Cookie");
      }

      String drain = "POST /drain?cluster=a&server=" + (name.equals("a") ? a : b);
      InetSocketAddress admin = proxy.adminAddress().orElseThrow();
      assertThat(
              Proxies.request(
                  admin, drain, "Host: localhost", "X-Ashlar-Page: 1", "Via: 1.1 proxy"))
          .startsWith("HTTP/1.1 403");
      assertThat(Proxies.request(admin, drain, "Authorization: Bearer 0123456789abcdef"))
          .startsWith("HTTP/1.1 200");
      assertThat(Proxies.get(proxy, "/", cookie)).doesNotEndWith(name).contains("Set-Cookie");
    }
  }

  @Test
  void limitsChunkedBodiesAndConnectionsPerClient() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy =
            Proxies.start(
                "maxBodySize: 3\nmaxConnectionsPerClient: 1\n" + CLUSTER, "'" + origin + "'", "");
        Client client = new Client(proxy.address())) {
      client.get("/").response();
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 429").contains("Retry-After: 1");
      assertThat(
              client
                  .request("POST /", "Transfer-Encoding: chunked")
                  .send("2\r\nab\r\n2\r\ncd\r\n0\r\n\r\n")
                  .response())
          .startsWith("HTTP/1.1 413");
      assertThat(origin.requests).hasSize(1);
    }
  }

  @Test
  void proxyProtocolNamesTheClient() throws IOException {
    try (ReverseProxy proxy =
            Proxies.start(
                "listen: {address: '127.0.0.1:0', proxyProtocol: true}\ntrustedProxies: 127.0.0.1\nroutes: [{redirect: '/{client}'}]");
        Client balancer = new Client(proxy.address());
        Client direct = new Client(proxy.address())) {
      assertThat(
              balancer
                  .send("PROXY TCP4 203.0.113.7 10.0.0.1 1 2\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n")
                  .response())
          .contains("Location: /203.0.113.7");
      direct.get("/");
      Proxies.awaitCause(proxy, "proxy-protocol", 1);
    }
  }

  @Test
  void followsASourceAndStartsTraces() throws IOException {
    EndpointFeed registry = new EndpointFeed(List.of());
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy =
            ReverseProxy.start(
                Proxies.yaml(
                    "traceSampling: 1\nclusters: {a: {source: orders}}\nroutes: [{cluster: a}]"),
                Map.of("orders", registry))) {
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 503");
      registry.publish(List.of(Endpoint.of("one", "127.0.0.1", origin.port())));
      await()
          .until(() ->
              Proxies.get(proxy, "/", "traceparent: invalid", "tracestate: invalid=1")
                  .endsWith("a"));
      assertThat(origin.lastRequest())
          .containsPattern("traceparent: 00-[0-9a-f]{32}-[0-9a-f]{16}-01")
          .doesNotContain("invalid");

      String trace = "traceparent: 00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-00";
      Proxies.get(proxy, "/", trace);
      assertThat(origin.lastRequest()).contains(trace).containsOnlyOnce("traceparent");
    }
  }

  @Test
  void createdTraceIsLoggedAndBecomesAnExemplar(@TempDir Path folder) throws IOException {
    Path log = folder.resolve("access.log");
    String trace;
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy =
            Proxies.with("traceSampling: 1\naccessLog: " + log + "\n", "", origin)) {
      Proxies.get(proxy, "/");
      trace = origin.lastRequest().replaceFirst("(?s).*traceparent: (\\S+).*", "$1");
      Proxies.get(proxy, "/", "traceparent: 00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-00");
      Proxies.awaitAdmin(proxy, "/metrics", "seconds_count{cluster=\"shop\"} 2");

      assertThat(
              Proxies.request(
                  proxy.adminAddress().orElseThrow(),
                  "GET /metrics",
                  "Accept: application/openmetrics-text"))
          .contains(
              "# TYPE ashlar_proxy_requests counter",
              ",trace_id=\"" + trace.substring(3, 35) + "\"} ")
          .doesNotContain("1".repeat(32))
          .endsWith("# EOF\n");
      assertThat(Proxies.admin(proxy, "/metrics")).doesNotContain("trace_id");
    }
    assertThat(log).content().contains("\"traceparent\":\"" + trace);
  }

  @Test
  void routeOverridesTimeoutAndRetries() throws IOException {
    try (Origin a = Origin.of("");
        Origin b = Origin.of("");
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: ['%s', '%s'], responseTimeout: none}}\nroutes: [{cluster: a, responseTimeout: 50ms, retries: none}]",
                a, b)) {
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 504");
      assertThat(Proxies.admin(proxy, "/metrics")).contains("retries_total{cluster=\"a\"} 0");
    }
  }

  @Test
  void reloadAddsAndRemovesClustersAndKeepsRateLimitsAndSecrets() throws IOException {
    String yaml =
        "rateLimit: 2/h\nadminToken: %1$s-0123456789abcdef\nclusters: {%1$s: {endpoints: 'localhost:%2$d'}}\nroutes: [{cluster: %1$s}]";
    try (Origin origin = Origin.named("ok");
        ReverseProxy proxy = Proxies.start(yaml, "a", origin.port())) {
      assertThat(Proxies.get(proxy, "/")).endsWith("ok");

      assertThat(proxy.reload(Proxies.yaml(yaml, "b", origin.port())))
          .containsExactlyInAnyOrder(
              "clusters.b is new",
              "clusters.a is removed",
              "routes have changed",
              "adminToken has changed");

      assertThat(Proxies.get(proxy, "/")).endsWith("ok");
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 429");
    }
  }
}
