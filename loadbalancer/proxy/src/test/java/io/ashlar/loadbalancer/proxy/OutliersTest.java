package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers are compared with each other, even in a cluster of two. */
class OutliersTest {
  private static final String CONFIG =
      "clusters: {a: {endpoints: ['%s', '%s'], %s}}\nroutes: [{cluster: a}]";

  private volatile String brokenServer = "";

  @Test
  void failingServerIsEjectedWhateverThePaths() throws IOException {
    try (Origin healthy = Origin.named("a");
        Origin broken = Origin.of(Origin.response(500, ""));
        ReverseProxy proxy = Proxies.start(CONFIG, healthy, broken, "");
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
        Origin b = Origin.of(Origin.response(500, ""));
        Origin c = Origin.of(Origin.response(500, ""));
        ReverseProxy proxy = Proxies.of(healthy, b, c);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 150; i++) {
        client.get("/orders/" + i).response();
      }

      assertThat(healthy.requests).hasSizeGreaterThan(90);
    }
  }

  @Test
  void oneBrokenQueryEjectsNoServer() throws IOException {
    UnaryOperator<String> site =
        request -> Origin.response(request.contains("broken") ? 500 : 200, "");
    try (Origin a = Origin.responding(site);
        Origin b = Origin.responding(site);
        ReverseProxy proxy = Proxies.start(CONFIG, a, b, "policy: round-robin");
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 20; i++) {
        client.get("/item?id=broken").response();
        client.get("/item?id=1").response();
      }

      assertThat(Proxies.admin(proxy, "/metrics"))
          .doesNotContainPattern("endpoint_failures.*} [1-9]");
    }
  }

  @Test
  @Tag("ci")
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
    "' backup', 'failureOn: error'",
    "'', 'policy: ring, key: path'",
    "'', 'affinity: true'"
  })
  void serverWithoutAComparisonIsEjectedAfterItHasFailedEverythingForAWhile(
      String role, String policy) throws IOException {
    AtomicLong nanos = new AtomicLong();
    try (Origin a = breakable("a");
        Origin b = breakable("b");
        ReverseProxy proxy =
            ReverseProxy.start(Proxies.yaml(CONFIG, a, b + role, policy), Map.of(), nanos::get)) {
      String first = Proxies.send(proxy, "POST /", "");
      brokenServer = first.substring(first.length() - 1);
      String cookie =
          "Cookie: "
              + (first.contains("Set-Cookie")
                  ? first.replaceAll("(?s).*Set-Cookie: ([^;]*).*", "$1")
                  : "a=b");

      for (int i = 0; i < 30; i++) {
        assertThat(Proxies.request(proxy.address(), "PUT /", cookie))
            .as("a burst of errors moves no write")
            .endsWith(brokenServer);
      }
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));

      await()
          .until(
              () -> Proxies.request(proxy.address(), "POST /", cookie).startsWith("HTTP/1.1 200"));
      assertThat(Proxies.admin(proxy, "/status")).contains("ejected");
    }
  }

  /** A primary that failed on all pages but one was never ejected. */
  @Test
  void clusterWithABackupMustSayWhenToFailOver() {
    assertThatThrownBy(() -> Proxies.yaml(CONFIG, "a:1", "b:1 backup", ""))
        .hasMessageContaining("add a check, or failureOn");
    assertThat(Proxies.yaml(CONFIG, "a:1", "b:1 backup", "breaker: true")).isNotNull();
  }

  @Test
  void backupFromASourceReplacesAPrimaryOnWhichOnePageStillWorks() throws IOException {
    try (Origin primary =
            Origin.responding(
                request -> Origin.response(request.contains("/logo") ? 200 : 500, "a"));
        Origin backup = Origin.named("backup");
        ReverseProxy proxy =
            ReverseProxy.start(
                Proxies.yaml("clusters: {a: {source: registry}}\nroutes: [{cluster: a}]"),
                Map.of(
                    "registry",
                    EndpointSource.fixed(List.of(endpoint(primary, 0), endpoint(backup, 1)))))) {
      await()
          .until(() -> {
            for (int i = 0; i < 6; i++) {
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
        request -> Origin.response(name.equals(brokenServer) ? 500 : 200, name));
  }

  /** A few WebSocket requests opened the circuit breakers of all gRPC servers. */
  @Test
  void upgradeThatAnHttp2ServerDoesNotUnderstandIsNotItsFailure() throws IOException {
    try (Http2Origin origin = new Http2Origin((request, out) -> out.write(request.ok()));
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', protocol: http2, breaker: true}}\nroutes: [{cluster: a}]",
                origin)) {
      for (int i = 0; i < 10; i++) {
        Proxies.get(proxy, "/", "Connection: upgrade", "Upgrade: websocket");
      }

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    }
  }

  /** Five requests with an unknown method or a malformed header opened all circuits. */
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
            Proxies.start(
                "clusters: {a: {endpoints: '%s', breaker: true}}\nroutes: [{cluster: a}]",
                origin)) {
      for (int i = 0; i < 6; i++) {
        Proxies.request(proxy.address(), "UNKNOWN /");
      }

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    }
  }
}
