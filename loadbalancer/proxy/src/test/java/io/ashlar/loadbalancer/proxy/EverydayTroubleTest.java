package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Situations that users of other proxies have reported. Those that need a process are in {@link
 * ProcessTest}.
 */
@ExtendWith(NettyLeaks.class)
@Tag("ci")
class EverydayTroubleTest {
  private static final String ONE = "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]\n";
  private static final String TWO =
      "clusters: {a: {endpoints: ['%s', '%s'], %s}}\nroutes: [{cluster: a}]\n";
  private static final String UNHEALTHY = "endpoint_healthy\\{.*} 0";

  @TempDir Path folder;

  private static void awaitText(Path file, String text) {
    await().until(() -> Files.exists(file) && Files.readString(file).contains(text));
  }

  @Test
  void accessLogFollowsItsRotation() throws IOException {
    Path log = folder.resolve("access.log");
    try (ReverseProxy proxy = Proxies.start("accessLog: %s\nroutes: [{respond: 200}]", log)) {
      Proxies.get(proxy, "/before");
      awaitText(log, "/before");
      Files.move(log, folder.resolve("access.log.1"));
      Proxies.get(proxy, "/after");
      awaitText(log, "/after");
    }
  }

  @ParameterizedTest
  @CsvSource({"NTLM abc, 400", "Negotiate TlRMTVNTUAAB, 400", "Negotiate YIIabc, 200"})
  void credentialsNeverAuthenticateAnotherRequest(String credentials, int status)
      throws IOException {
    ThreadLocal<Boolean> authenticated =
        ThreadLocal.withInitial(() -> false); // one thread for each connection
    UnaryOperator<String> server =
        request -> {
          authenticated.set(authenticated.get() || request.contains("Authorization"));
          return Origin.response(authenticated.get() ? 200 : 401, "");
        };
    try (Origin origin = Origin.responding(server);
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      assertThat(Proxies.get(proxy, "/", "Authorization: " + credentials))
          .startsWith("HTTP/1.1 " + status);

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 401");
    }
  }

  @Test
  void everyErrorIsLoggedAndCountedWithItsCause() throws IOException {
    Path log = folder.resolve("access.log");
    try (Origin origin =
            new Origin((request, out) -> {
              out.write(
                  (request.contains("/cut")
                          ? "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"
                          : "HTTP/1.1 200 OK\r\nBad Name: 1\r\n\r\n")
                      .getBytes(ISO_8859_1));
              return false;
            });
        ReverseProxy proxy =
            Proxies.start(
                "accessLog: %s\n" + ONE.replace("cluster: a", "host: shop.example, cluster: a"),
                log,
                origin)) {
      Proxies.get(proxy, "/", "User-Agent: curl", "X-Request-Id: r-1");
      Proxies.get(proxy, "/", "Host: unknown");
      Proxies.get(proxy, "/length", "Content-Length: +5");
      Proxies.get(proxy, "/large", "Cookie: " + "a".repeat(40_000));
      try (Client client = new Client(proxy.address())) {
        assertThatThrownBy(() -> client.get("/cut").rest()).isInstanceOf(IOException.class);
      }
      Proxies.awaitCause(proxy, "malformed-request", 2);
      Proxies.awaitAdmin(proxy, "/metrics", "requests_total{cluster=\"\",status=\"4xx\"} 3");
      Proxies.awaitAdmin(proxy, "/metrics", "requests_total{cluster=\"a\",status=\"5xx\"} 2");
    }
    assertThat(Files.readAllLines(log))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .contains(
                        "502",
                        "invalid-response",
                        "invalid header name",
                        "curl",
                        "r-1",
                        "\"endpoint\":\"127"),
            line -> assertThat(line).contains("404", "no-route", "\"host\":\"unknown\""),
            line -> assertThat(line).contains("400", "/length", "invalid Content-Length"),
            line -> assertThat(line).contains("431", "/large"),
            line ->
                assertThat(line)
                    .contains("\"status\":502", "truncated-response", "after status 200"));
  }

  @Test
  void clientCannotForgeItsOrigin() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      Proxies.get(
          proxy,
          "/",
          Stream.of(
                  "Forwarded",
                  "X-Forwarded-For",
                  "X-Forwarded-Port",
                  "X_Forwarded_Ssl",
                  "X-Forwarded-Prefix",
                  "X-Real-IP",
                  "X_Real_IP",
                  "Client-IP",
                  "X-Original-URL",
                  "Proxy")
              .map(name -> name + ": evil")
              .toArray(String[]::new));

      assertThat(origin.lastRequest()).doesNotContain("evil");
    }
  }

  @Test
  void failedReloadChangesNothingAndLaterReloadsWork() throws IOException {
    String yaml =
        "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\nclusters: {a: {endpoints: '%s'}, b: {%s}}\nroutes: [{cluster: a}]";
    Path file = folder.resolve("lb.yaml");
    try (Origin old = Origin.named("old");
        Origin next = Origin.named("new");
        ReverseProxy proxy =
            ReverseProxy.start(
                ProxyConfig.parse("lb", yaml.formatted(old, "endpoints: '127.0.0.1:1'")))) {
      ConfigWatch watch = new ConfigWatch(file, proxy);
      for (String mistake : List.of("endpoints: '127.0.0.1:1', check: health", "source: missing")) {
        Files.writeString(file, yaml.formatted(next, mistake));
        watch.check(false);
        assertThat(Proxies.get(proxy, "/")).endsWith("old");
      }
      Files.writeString(file, yaml.formatted(next, "endpoints: '127.0.0.1:1'"));
      watch.check(false);
      assertThat(Proxies.get(proxy, "/")).endsWith("new");
    }
  }

  @Test
  void oneBrokenPageDoesNotEjectAServer() throws IOException {
    String broken = "HTTP/1.1 500 Bug\r\nContent-Length: 0\r\n\r\n";
    try (Origin first = Origin.of(broken);
        Origin second = Origin.of(broken);
        ReverseProxy proxy = Proxies.start(TWO, first, second, "")) {
      for (int i = 0; i < 24; i++) {
        Proxies.get(proxy, "/bug");
      }
      assertThat(Proxies.admin(proxy, "/metrics"))
          .doesNotContainPattern(UNHEALTHY)
          .doesNotContainPattern("failures_total\\{.*} [1-9]");
    }
  }

  @Test
  void serverThatFailsWhereOthersSucceedIsEjected() throws IOException {
    try (Origin sick = Origin.of(Origin.response(503, ""));
        Origin well = Origin.named("ok");
        ReverseProxy proxy = Proxies.start(TWO, sick, well, "policy: round-robin")) {
      for (int i = 0; i < 20; i++) {
        Proxies.get(proxy, "/");
      }
      assertThat(Proxies.admin(proxy, "/status"))
          .contains("\"reasons\":\"ejected\",\"lastFailure\":\"status 503\"");
    }
  }

  @Test
  void quietEventStreamsDoNotEjectAServer() throws IOException {
    String events = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: welcome\n\n";
    try (Origin first = Origin.of(events);
        Origin second = Origin.of(events);
        ReverseProxy proxy = Proxies.start("timeout: 100ms\n" + TWO, first, second, "")) {
      List<Client> tabs = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        tabs.add(new Client(proxy.address()).get("/events"));
      }
      Proxies.awaitCause(proxy, "stream-timeout", 12);
      assertThat(Proxies.admin(proxy, "/metrics")).doesNotContainPattern(UNHEALTHY);
      for (Client tab : tabs) {
        tab.close();
      }
    }
  }

  @Test
  void unambiguousRequestsAreForwarded() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.start(ONE, origin);
        Client client = new Client(proxy.address())) {
      client.get("/search?q=caf\u00c3\u00a9").response();
      assertThat(origin.lastRequest()).startsWith("GET /search?q=caf%C3%A9 ");
      assertThat(client.get("https://a/b").response()).endsWith("a");
      assertThat(client.request("OPTIONS *").response()).endsWith("a");
      assertThat(client.send("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n").response())
          .contains("Connection: keep-alive");
      client.request("POST /exec", "Connection: Upgrade", "Upgrade: SPDY/3.1").response();
      assertThat(origin.lastRequest()).contains("Upgrade: SPDY/3.1");
      client.request("GET /", "Connection: Upgrade", "Upgrade: websocket, h2c").response();
      assertThat(origin.lastRequest()).doesNotContain("Upgrade");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
        "\r\nHTTP/1.1  200 OK\r\nX: a\r\n b\r\nContent-Length : 2\r\n\r\nok",
        "HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n2 ;a=\"b\"\nok\n0\nX: y\n\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"
      })
  void unambiguousResponsesAreNormalized(String response) throws IOException {
    try (Origin origin = Origin.of(response);
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      assertThat(Proxies.get(proxy, "/"))
          .startsWith("HTTP/1.1 200 OK\r\n")
          .contains("\r\nok")
          .doesNotContainPattern("[^\r]\n|\n |: 9");
    }
  }

  @Test
  void reloadKeepsTheHealthOfServers() throws IOException {
    try (Origin sick = Origin.of(Origin.response(503, ""));
        Origin well = Origin.named("ok");
        ReverseProxy proxy =
            Proxies.start(TWO, sick, well, "check: {path: /, interval: 20ms, timeout: 1m}")) {
      Proxies.awaitAdmin(proxy, "/status", "probe failed");

      proxy.reload(
          Proxies.yaml(
              TWO,
              sick,
              well,
              "check: {path: /other, timeout: 1m}, slowStart: 1s, ejection: {window: 20}, maxRequests: 5"));

      for (int i = 0; i < 10; i++) {
        assertThat(Proxies.get(proxy, "/")).endsWith("ok");
      }
    }
  }

  @Test
  void spellingOfAPathOrHostDoesNotChangeItsRoute() throws IOException {
    try (ReverseProxy proxy =
        Proxies.start(
            "routes: [{host: '*.example', path: /admin, respond: 403}, {respond: 200}]")) {
      for (String path :
          List.of(
              "/admin",
              "/%61dmin/a",
              "//admin",
              "/admin;x=1/a",
              "/;/admin",
              "/admin%2Fa",
              "/admin\\a",
              "/admin?a")) {
        assertThat(Proxies.get(proxy, path, "Host: A.example.:80"))
            .as(path)
            .startsWith("HTTP/1.1 403");
      }
      assertThat(Proxies.get(proxy, "/admins")).startsWith("HTTP/1.1 200");
      assertThat(Proxies.get(proxy, "/admin", "Host: a.example:1:2")).startsWith("HTTP/1.1 400");
    }
  }

  @Test
  void equalServersShareSequentialRequests() throws IOException {
    try (Origin first = Origin.named("a");
        Origin second = Origin.named("b");
        ReverseProxy proxy = Proxies.start(TWO, first, second, "")) {
      for (int i = 0; i < 20; i++) {
        Proxies.get(proxy, "/");
      }
      assertThat(first.requests).hasSizeBetween(8, 12);
    }
  }

  /** The JDK's server took //x/admin for /admin on the host x, so the route was bypassed. */
  @Test
  void serverCannotTakeTheFirstSegmentForAHost() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      for (String target : List.of("//x/admin//a", "/\\/x/admin//a", "http://a//x/admin//a")) {
        Proxies.get(proxy, target);
        assertThat(origin.lastRequest()).startsWith("GET /x/admin//a ");
      }
    }
  }

  /** A client could forge a field that the route sets, in a trailer or with a hyphen. */
  @Test
  void headerEditsApplyToTrailersAndSimilarNames() throws IOException {
    String trailers = "0\r\nX-User: secret\r\nX-Sum: 9\r\n\r\n";
    try (Origin origin =
            Origin.of("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + trailers);
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a, requestHeaders: {set: {X_User: guest}}, responseHeaders: {remove: X-User}}]",
                origin);
        Client client = new Client(proxy.address())) {
      client.request("PUT /", "X-User: secret", "Transfer-Encoding: chunked").send(trailers);

      assertThat(client.response()).doesNotContain("secret").contains("X-Sum: 9");
      assertThat(origin.lastRequest()).doesNotContain("secret").contains("guest", "X-Sum: 9");
    }
  }

  /** PHP turns dots into underscores, so a client could forge a field that the route removes. */
  @Test
  void namesWithOtherPunctuationAreRemovedToo() throws IOException {
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a, requestHeaders: {remove: X-User}}]",
                origin)) {
      Proxies.get(proxy, "/", "X.User: forged", "X.Real.IP: forged", "X.Used: kept");

      assertThat(origin.lastRequest()).doesNotContain("forged").contains("X.Used: kept");
    }
  }

  /** A request without a host name was served without TLS. */
  @Test
  void redirectToHttpsServesNoRequestItself() throws IOException {
    try (ReverseProxy proxy =
        Proxies.start(
            "listen: {address: '127.0.0.1:0', redirectToHttps: 443}\nroutes: [{respond: 200}]")) {
      assertThat(Proxies.get(proxy, "/", "Host: .")).startsWith("HTTP/1.1 400");
      assertThat(Proxies.get(proxy, "/", "Host: a")).startsWith("HTTP/1.1 308");
    }
  }

  /** Requests that never end held all probes, so the circuit of a healthy server stayed open. */
  @ParameterizedTest
  @CsvSource({"GET /tunnel, Upgrade: tcp", "GET /events, Accept: */*", "POST /, Content-Length: 9"})
  void longRequestsDoNotKeepACircuitOpen(String start, String field) throws IOException {
    AtomicLong nanos = new AtomicLong();
    UnaryOperator<String> server =
        request ->
            request.startsWith("GET /tunnel")
                ? "HTTP/1.1 101 Go\r\nUpgrade: tcp\r\n\r\n"
                : request.startsWith("GET /events")
                    ? "HTTP/1.1 200 OK\r\n\r\n"
                    : Origin.response(request.startsWith("GET /fail") ? 503 : 200, "");
    String yaml =
        """
        timeout: none
        tunnelTimeout: none
        clusters: {a: {endpoints: '%s', responseTimeout: none, ejection: {duration: 1ms, failureRate: 0.5}}}
        routes: [{cluster: a}]
        """;
    try (Origin origin = Origin.responding(server);
        ReverseProxy proxy = ReverseProxy.start(Proxies.yaml(yaml, origin), Map.of(), nanos::get)) {
      for (int i = 0; i < 10; i++) {
        Proxies.get(proxy, "/fail");
      }
      // The circuit has the real clock, and admits three probes after a millisecond.
      // At this failure rate, one successful probe does not close it yet.
      await().until(() -> Proxies.get(proxy, "/").startsWith("HTTP/1.1 200"));
      try (Client probe = new Client(proxy.address())) {
        probe.request(start, "Connection: upgrade", field);
        Proxies.awaitAdmin(proxy, "/status", "\"inFlight\":1");

        await()
            .untilAsserted(() -> {
              nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
              assertThat(Proxies.admin(proxy, "/status")).contains("\"inFlight\":0");
            });
        assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
      }
    }
  }
}
