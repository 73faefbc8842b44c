package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The common uses of the proxy. An {@link Origin} is a server that responds with its name. */
class ReverseProxyExampleTest {
  private static void callThrough(InetSocketAddress address) throws IOException {
    try (Client client = new Client(address)) {
      assertThat(client.get("/").response()).endsWith("ok");
    }
  }

  @Test
  void runsInsideOfAProgram(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("lb.yaml");
    try (Origin origin = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")) {
      Files.writeString(
          file,
          "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\nclusters: {a: {endpoints: [\"127.0.0.1:%d\"]}}\n"
                  .formatted(origin.port())
              + "routes: [{cluster: a}]\n");

      ProxyConfig config = ProxyConfig.load(file);
      try (ReverseProxy proxy = ReverseProxy.start(config)) {
        callThrough(proxy.address());
      }
    }
  }

  private static ProxyConfig config(String yaml, Object... ports) {
    String local = "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\n";
    return ProxyConfig.parse("example", local + yaml.formatted(ports));
  }

  private static String get(ReverseProxy proxy, String path) throws IOException {
    try (Client client = new Client(proxy.address())) {
      return client.get(path).response();
    }
  }

  @Test
  void routesByPath() throws IOException {
    String yaml =
        """
        clusters:
          shop: {endpoints: ["127.0.0.1:%d"]}
          carts: {endpoints: ["127.0.0.1:%d"]}
        routes:
          - {path: /cart, stripPrefix: true, cluster: carts}
          - {cluster: shop}
        """;
    try (Origin shop = Origin.named("shop");
        Origin carts = Origin.named("carts");
        ReverseProxy proxy = ReverseProxy.start(config(yaml, shop.port(), carts.port()))) {
      assertThat(get(proxy, "/books")).endsWith("shop");
      assertThat(get(proxy, "/cart/7")).endsWith("carts");
      assertThat(carts.lastRequest()).startsWith("GET /7 ");
    }
  }

  @Test
  void routesByMethod() throws IOException {
    String yaml =
        "routes: [{method: [POST, PUT], respond: 405}, {method: get, respond: 200}, {respond: 404}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml));
        Client writer = new Client(proxy.address())) {
      assertThat(get(proxy, "/")).startsWith("HTTP/1.1 200");
      assertThat(writer.request("PUT /", "Content-Length: 0").response())
          .startsWith("HTTP/1.1 405");
    }
  }

  @Test
  void redirectsAnOldPath() throws IOException {
    String yaml = "routes: [{path: /old, redirect: 'https://shop.example/new'}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml))) {
      assertThat(get(proxy, "/old")).startsWith("HTTP/1.1 308").contains("shop.example/new");
    }
  }

  @Test
  void limitsTheRateOfEachClient() throws IOException {
    String yaml = "routes: [{rateLimit: 1/h, respond: {body: welcome}}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml))) {
      assertThat(get(proxy, "/login")).endsWith("welcome");
      assertThat(get(proxy, "/login")).startsWith("HTTP/1.1 429");
    }
  }

  @Test
  void switchesToMaintenanceWithoutARestart() throws IOException {
    try (ReverseProxy proxy = ReverseProxy.start(config("routes: [{respond: 200}]"))) {
      proxy.reload(config("routes: [{respond: {status: 503, body: back soon}}]"));

      assertThat(get(proxy, "/")).startsWith("HTTP/1.1 503").endsWith("back soon");
    }
  }

  @Test
  void acceptsTheConfigurationOfTheReadme(@TempDir Path folder) throws Exception {
    new Certificates(folder).issue("shop", "shop", "shop.example");
    String readme = Files.readString(MarkdownSnippets.moduleDirectory().resolve("README.md"));
    String yaml = readme.substring(readme.indexOf("```yaml\n") + 8);

    ProxyConfig config =
        ProxyConfig.parse(
            "README",
            yaml.substring(0, yaml.indexOf("```")),
            Map.of("CERTIFICATES", folder.toString()));

    assertThat(config.settings.clusters()).containsOnlyKeys("shop", "carts");
  }

  @Test
  void showsOnlyJavaThatIsCompiledAndRun() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }
}
