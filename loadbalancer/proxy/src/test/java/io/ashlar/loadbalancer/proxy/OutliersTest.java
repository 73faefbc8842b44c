package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passive health checks, and what counts against a server. */
@ExtendWith(NettyLeaks.class)
class OutliersTest {
  private static final String CONFIG =
      "clusters: {a: {endpoints: ['%s', '%s'], %s}}\nroutes: [{cluster: a}]\n";
  private static final String UNHEALTHY = "endpoint_healthy\\{.*} 0";

  /** Keeps a count of requests from depending on the speed of the machine. */
  private static final String LASTING_EJECTIONS = "ejection: {duration: 1h}";

  private volatile String brokenServer = "";

  @Test
  void failingServerIsEjectedWhateverThePaths() throws IOException {
    try (Origin healthy = Origin.named("a");
        Origin broken = Origin.of(Origin.response(503, ""));
        ReverseProxy proxy = Proxies.start(CONFIG, healthy, broken, LASTING_EJECTIONS);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 80; i++) {
        client.get("/orders/" + i).response();
      }

      assertThat(broken.requests).hasSizeBetween(1, 15);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"policy: round-robin", "policy: maglev, key: path"})
  void pageThatIsBrokenEverywhereEjectsNoServer(String policy) throws IOException {
    UnaryOperator<String> site =
        request -> Origin.response(request.contains("broken") ? 500 : 200, "");
    try (Origin a = Origin.responding(site);
        Origin b = Origin.responding(site);
        ReverseProxy proxy = Proxies.start(CONFIG, a, b, policy);
        Client client = new Client(proxy.address())) {
      // In strict alternation, even round robin sends the broken page to one server only.
      for (int i = 0; i < 40; i++) {
        client.get("/broken?" + i).response();
        client.get("/" + i).response();
      }

      assertThat(Proxies.admin(proxy, "/metrics"))
          .contains("endpoint_failures")
          .doesNotContainPattern("endpoint_failures.*} [1-9]");
    }
  }

  @Test
  void twoFailingServersDoNotHideEachOther() throws IOException {
    try (Origin healthy = Origin.named("a");
        Origin b = Origin.of(Origin.response(503, ""));
        Origin c = Origin.of(Origin.response(503, ""));
        ReverseProxy proxy = Proxies.of(healthy, b, c);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 150; i++) {
        client.get("/orders/" + i).response();
      }

      assertThat(healthy.requests).hasSizeGreaterThan(90);
    }
  }

  @Test
  @Tag("long")
  void pauseWithinAResponseCountsAsATimeout() throws IOException {
    try (Origin hung = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx");
        ReverseProxy proxy = Proxies.with("timeout: 100ms\n", "    failureOn: timeout\n", hung);
        Client client = new Client(proxy.address())) {
      client.get("/");
      Proxies.awaitCause(proxy, "stream-timeout", 1);

      assertThat(Proxies.admin(proxy, "/metrics")).containsPattern("endpoint_failures.*} 1");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "' backup', 'failureOn: 503'",
    "'', 'policy: ring, key: path'",
    "'', 'affinity: true'"
  })
  void requestsLeaveAFailingServerWhateverTiesThemToIt(String role, String policy)
      throws IOException {

    try (Origin a = breakable("a");
        Origin b = breakable("b");
        ReverseProxy proxy = Proxies.start(CONFIG, a, b + role, policy)) {
      String first = Proxies.send(proxy, "POST /", "");
      brokenServer = first.substring(first.length() - 1);
      String cookie =
          "Cookie: "
              + (first.contains("Set-Cookie")
                  ? first.replaceAll("(?s).*Set-Cookie: ([^;]*).*", "$1")
                  : "a=b");

      await()
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> Proxies.request(proxy.address(), "POST /", cookie).startsWith("HTTP/1.1 200"));
      assertThat(Proxies.admin(proxy, "/status")).contains("ejected");
    }
  }

  @Test
  void backupFromASourceReplacesAPrimaryOnWhichOnePageStillWorks() throws IOException {
    try (Origin primary =
            Origin.responding(
                request -> Origin.response(request.contains("/logo") ? 200 : 503, "a"));
        Origin backup = Origin.named("backup");
        ReverseProxy proxy =
            ReverseProxy.start(
                Proxies.yaml("clusters: {a: {source: registry}}\nroutes: [{cluster: a}]"),
                Map.of(
                    "registry",
                    EndpointSource.fixed(List.of(endpoint(primary, 0), endpoint(backup, 1)))))) {
      await()
          .until(() -> {
            for (int i = 0; i < 9; i++) {
              Proxies.get(proxy, "/orders");
            }
            return Proxies.get(proxy, "/logo").endsWith("backup");
          });
    }
  }

  private static Endpoint endpoint(Origin origin, int priority) {
    return new Endpoint(
        origin.toString(),
        new InetSocketAddress("127.0.0.1", origin.port()),
        1,
        "",
        priority,
        Map.of());
  }

  private Origin breakable(String name) throws IOException {
    return Origin.responding(
        request -> Origin.response(name.equals(brokenServer) ? 503 : 200, name));
  }

  /** Fails if a few WebSocket requests can open the circuit breakers of all gRPC servers. */
  @Test
  void upgradeThatAnHttp2ServerDoesNotUnderstandIsNotItsFailure() throws IOException {
    try (Http2Origin origin = new Http2Origin((request, out) -> out.write(request.ok()));
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', protocol: http2}}\nroutes: [{cluster: a}]",
                origin)) {
      for (int i = 0; i < 10; i++) {
        Proxies.get(proxy, "/", "Connection: upgrade", "Upgrade: websocket");
      }

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    }
  }

  /** Fails if five requests with an unknown method or a malformed header can open all circuits. */
  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.1 501 Not Implemented\r\n\r\n", "HTTP/1.1 505 Old\r\n\r\n", ""})
  void requestsThatAHealthyServerRejectsOpenNoCircuit(String rejection) throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              String response = request.startsWith("GET") ? Origin.response(200, "") : rejection;
              out.write(response.getBytes(ISO_8859_1));
              return false;
            });
        ReverseProxy proxy =
            Proxies.start("clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]", origin)) {
      for (int i = 0; i < 6; i++) {
        Proxies.request(proxy.address(), "UNKNOWN /");
      }

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    }
  }

  /**
   * Fails if requests with a cookie count as turns, because round robin would then skip every other
   * server.
   */
  @ParameterizedTest
  @ValueSource(strings = {"round-robin", "least-connections"})
  void returningVisitorsDoNotSkewTheSpreadOfNewOnes(String policy) throws IOException {
    try (Origin a = Origin.named("a");
        Origin b = Origin.named("b");
        ReverseProxy proxy = Proxies.start(CONFIG, a, b, "affinity: true, policy: " + policy)) {
      for (int i = 0; i < 20; i++) {
        String cookie = Proxies.get(proxy, "/").replaceAll("(?s).*Set-Cookie: ([^;]*).*", "$1");
        Proxies.get(proxy, "/", "Cookie: " + cookie);
      }

      assertThat(a.requests).hasSizeBetween(10, 30);
    }
  }

  @Test
  @Tag("long")
  void oneBrokenPageDoesNotEjectAServer() throws IOException {
    String broken = "HTTP/1.1 500 Bug\r\nContent-Length: 0\r\n\r\n";
    try (Origin first = Origin.of(broken);
        Origin second = Origin.of(broken);
        ReverseProxy proxy = Proxies.start(CONFIG, first, second, "")) {
      for (int i = 0; i < 24; i++) {
        Proxies.get(proxy, "/bug");
      }
      assertThat(Proxies.admin(proxy, "/metrics"))
          .doesNotContainPattern(UNHEALTHY)
          .doesNotContainPattern("failures_total\\{.*} [1-9]");
    }
  }

  @Test
  @Tag("long")
  void serverThatFailsWhereOthersSucceedIsEjected() throws IOException {
    try (Origin sick = Origin.of(Origin.response(503, ""));
        Origin well = Origin.named("ok");
        ReverseProxy proxy =
            Proxies.start(CONFIG, sick, well, "policy: round-robin, " + LASTING_EJECTIONS)) {
      for (int i = 0; i < 20; i++) {
        Proxies.get(proxy, "/");
      }
      assertThat(Proxies.admin(proxy, "/status"))
          .contains("\"reasons\":\"ejected\",\"lastFailure\":\"status 503\"");
    }
  }

  @Test
  @Tag("long")
  void quietEventStreamsDoNotEjectAServer() throws IOException {
    String events = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: welcome\n\n";
    try (Origin first = Origin.of(events);
        Origin second = Origin.of(events);
        ReverseProxy proxy = Proxies.start("timeout: 100ms\n" + CONFIG, first, second, "")) {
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
  @Tag("long")
  void equalServersShareSequentialRequests() throws IOException {
    try (Origin first = Origin.named("a");
        Origin second = Origin.named("b");
        ReverseProxy proxy = Proxies.start(CONFIG, first, second, "")) {
      for (int i = 0; i < 20; i++) {
        Proxies.get(proxy, "/");
      }
      assertThat(first.requests).hasSizeBetween(8, 12);
    }
  }

  /** Fails if a request that never ends holds the probe, which would keep the circuit open. */
  @ParameterizedTest
  @CsvSource({"GET /tunnel, Upgrade: tcp", "GET /events, Accept: */*", "POST /, Content-Length: 9"})
  @Tag("long")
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
        clusters: {a: {endpoints: '%s', responseTimeout: none, ejection: {duration: 1ms}}}
        routes: [{cluster: a}]
        """;
    try (Origin origin = Origin.responding(server);
        ReverseProxy proxy = ReverseProxy.start(Proxies.yaml(yaml, origin), Map.of(), nanos::get)) {
      for (int i = 0; i < 10; i++) {
        Proxies.get(proxy, "/fail");
      }
      // Only a success would close the circuit, and the next request never ends.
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
