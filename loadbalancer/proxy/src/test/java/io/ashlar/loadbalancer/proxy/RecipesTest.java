package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each configuration of {@code docs/guide.md}, with test servers in place of its addresses.
 */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class RecipesTest {
  @TempDir Path folder;
  private Origin app;
  private Origin other;
  private Certificates ca;
  private ReverseProxy proxy;

  private void start(int recipe) throws Exception {
    app =
        Origin.responding(request ->
            request.contains("Upgrade: websocket")
                ? "HTTP/1.1 101 Go\r\nUpgrade: websocket\r\n\r\n"
                : "HTTP/1.1 200 OK\r\nServer: x\r\nContent-Length: 3\r\n\r\napp");
    other = Origin.named("other");
    String yaml =
        Files.readString(MarkdownSnippets.moduleDirectory().resolve("docs/guide.md"))
            .split("```yaml\n", -1)[recipe]
            .split("```", -1)[0];
    if (yaml.contains("/etc/ssl")) {
      ca = new Certificates(folder);
      ca.issue("shop", "shop", "shop.example");
    }
    proxy =
        ReverseProxy.start(
            Proxies.yaml(
                yaml.replace("app:8080", app.toString())
                    .replace("other:8080", other.toString())
                    .replace("/etc/ssl", folder.toString())
                    .replaceAll("0\\.0\\.0\\.0:\\d+", "127.0.0.1:0")));
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    app.close();
    other.close();
  }

  @Test
  void oneApplication() throws Exception {
    start(1);
    assertThat(Proxies.get(proxy, "/")).endsWith("app");
    assertThat(app.lastRequest()).contains("Host: shop.example", "X-Real-IP: 127.0.0.1");
  }

  @Test
  void httpsWithARedirect() throws Exception {
    start(2);
    InetSocketAddress secure = proxy.addresses().get(1);
    assertThat(Proxies.get(proxy, "/a?b"))
        .contains("308", "Location: https://shop.example:" + secure.getPort() + "/a?b");
    try (Http2Client client = new Http2Client(ca.connect(secure, "shop.example", "h2"))) {
      assertThat(client.get("/").response()).endsWith("app");
      assertThat(app.lastRequest()).contains("X-Forwarded-Proto: https");
    }
  }

  @Test
  void severalHosts() throws Exception {
    start(3);
    assertThat(Proxies.get(proxy, "/a", "Host: www.shop.example"))
        .contains("301", "Location: https://shop.example/a");
    assertThat(Proxies.get(proxy, "/")).endsWith("app");
    assertThat(Proxies.get(proxy, "/", "Host: a.blog.example")).endsWith("other");
  }

  @Test
  void apiBelowAPrefix() throws Exception {
    start(4);
    for (String[] path :
        new String[][] {{"/api", "/"}, {"/api?a", "/?a"}, {"//%61pi//a%2Fb", "/a%2Fb"}}) {
      Proxies.get(proxy, path[0]);
      assertThat(other.lastRequest())
          .startsWith("GET " + path[1] + " HTTP")
          .contains("Host: api.internal", "X-Forwarded-Prefix: /api\r\n");
    }
  }

  @Test
  void weightsAndHealthChecks() throws Exception {
    start(5);
    for (int i = 0; i < 12; i++) {
      Proxies.get(proxy, "/work");
    }
    assertThat(app.requests).filteredOn(request -> request.contains("/work")).hasSizeBetween(8, 10);
  }

  @Test
  void webSockets() throws Exception {
    start(6);
    assertThat(Proxies.get(proxy, "/live", "Connection: Upgrade", "Upgrade: websocket"))
        .startsWith("HTTP/1.1 101");
  }

  @Test
  void securityHeaders() throws Exception {
    start(7);
    assertThat(Proxies.get(proxy, "/")).contains("X-Frame-Options: DENY").doesNotContain("Server");
  }

  @Test
  void rateAndBodyLimits() throws Exception {
    start(8);
    assertThat(Proxies.get(proxy, "/", "Content-Length: 99999999")).startsWith("HTTP/1.1 413");
    assertThat(Proxies.get(proxy, "/login")).endsWith("app");
    assertThat(Proxies.get(proxy, "/login"))
        .startsWith("HTTP/1.1 429")
        .containsPattern("Retry-After: \\d+");
  }

  @Test
  void restrictedPathAndFixedResponse() throws Exception {
    start(9);
    assertThat(Proxies.get(proxy, "/admin/users")).startsWith("HTTP/1.1 403");
    assertThat(Proxies.get(proxy, "/ping")).endsWith("pong");
    assertThat(Proxies.get(proxy, "/ping/more")).endsWith("app");
  }

  @Test
  void canary() throws Exception {
    start(10);
    assertThat(Proxies.get(proxy, "/", "X-Canary: always")).endsWith("other");
    for (int i = 0; i < 300; i++) {
      Proxies.get(proxy, "/");
    }
    assertThat(other.requests)
        .hasSizeBetween(3, 90); // 31 are expected; a miss has a probability below 1e-12
  }
}
