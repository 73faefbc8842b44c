package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What a running proxy writes to its access log and its error log. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class ProxyLogTest {
  private static final String ONE = "clusters: {a: {endpoints: '%s'}}\nroutes: [{cluster: a}]\n";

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
}
