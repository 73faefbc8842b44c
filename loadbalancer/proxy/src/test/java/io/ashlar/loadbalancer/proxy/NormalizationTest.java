package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No spelling of a request lets a client bypass a route, forge a header or use the credentials of
 * another client.
 */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class NormalizationTest {
  private static final String ONE = "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]\n";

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

  /**
   * The JDK's server takes //x/admin for /admin on the host x, so forwarding that path would bypass
   * the route.
   */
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

  /** Fails if a client can forge a field that the route sets, in a trailer or with a hyphen. */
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

  /**
   * PHP turns dots into underscores, so a client could otherwise forge a field that the route
   * removes.
   */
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

  /** Fails if a request without a host name is served without TLS. */
  @Test
  void redirectToHttpsServesNoRequestItself() throws IOException {
    try (ReverseProxy proxy =
        Proxies.start(
            "listen: {address: '127.0.0.1:0', redirectToHttps: 443}\nroutes: [{respond: 200}]")) {
      assertThat(Proxies.get(proxy, "/", "Host: .")).startsWith("HTTP/1.1 400");
      assertThat(Proxies.get(proxy, "/", "Host: a")).startsWith("HTTP/1.1 308");
    }
  }
}
