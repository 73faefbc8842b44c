package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The common uses of the proxy. The client and the upstream servers come with the JDK. */
class ReverseProxyExampleTest {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void startsFromAConfigurationFile(@TempDir Path folder) throws Exception {
    String yaml =
        """
        listen: 127.0.0.1:0
        admin: none
        warmUp: 0s
        clusters:
          shop: {endpoints: ["127.0.0.1:%d"]}
        routes:
          - {cluster: shop}
        """;
    Path file =
        Files.writeString(folder.resolve("proxy.yaml"), yaml.formatted(startServer("shop")));

    try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.load(file))) {
      assertThat(send(proxy, "GET", "/").body()).isEqualTo("shop got /");
    }
  }

  @Test
  void routesByPath() throws Exception {
    String yaml =
        """
        clusters:
          shop: {endpoints: ["127.0.0.1:%d"]}
          carts: {endpoints: ["127.0.0.1:%d"]}
        routes:
          - {path: /cart, stripPrefix: true, cluster: carts}
          - {cluster: shop}
        """;
    ProxyConfig config = config(yaml, startServer("shop"), startServer("carts"));

    try (ReverseProxy proxy = ReverseProxy.start(config)) {
      assertThat(send(proxy, "GET", "/books").body()).isEqualTo("shop got /books");
      assertThat(send(proxy, "GET", "/cart/7").body()).isEqualTo("carts got /7");
    }
  }

  @Test
  void routesByMethod() throws Exception {
    String yaml =
        "routes: [{method: [POST, PUT], respond: 405}, {method: get, respond: 200}, {respond: 404}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml))) {
      assertThat(send(proxy, "GET", "/").statusCode()).isEqualTo(200);
      assertThat(send(proxy, "PUT", "/").statusCode()).isEqualTo(405);
    }
  }

  @Test
  void redirectsAnOldPath() throws Exception {
    String yaml = "routes: [{path: /old, redirect: 'https://shop.example/new'}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml))) {
      HttpResponse<String> response = send(proxy, "GET", "/old");

      assertThat(response.statusCode()).isEqualTo(308);
      assertThat(response.headers().firstValue("Location")).hasValue("https://shop.example/new");
    }
  }

  @Test
  void limitsTheRateOfEachClient() throws Exception {
    String yaml = "routes: [{rateLimit: 1/h, respond: {body: welcome}}]";

    try (ReverseProxy proxy = ReverseProxy.start(config(yaml))) {
      assertThat(send(proxy, "GET", "/login").body()).isEqualTo("welcome");
      assertThat(send(proxy, "GET", "/login").statusCode()).isEqualTo(429);
    }
  }

  @Test
  void switchesToMaintenanceWithoutARestart() throws Exception {
    try (ReverseProxy proxy = ReverseProxy.start(config("routes: [{respond: 200}]"))) {
      proxy.reload(config("routes: [{respond: {status: 503, body: back soon}}]"));

      HttpResponse<String> response = send(proxy, "GET", "/");
      assertThat(response.statusCode()).isEqualTo(503);
      assertThat(response.body()).isEqualTo("back soon");
    }
  }

  private static ProxyConfig config(String yaml, Object... ports) {
    String local = "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\n";
    return ProxyConfig.parse("example", local + yaml.formatted(ports));
  }

  /** Starts a server that responds with its name and the requested path, and returns its port. */
  private int startServer(String name) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = (name + " got " + exchange.getRequestURI()).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    servers.add(server);
    return server.getAddress().getPort();
  }

  private static HttpResponse<String> send(ReverseProxy proxy, String method, String path)
      throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + proxy.address().getPort() + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
