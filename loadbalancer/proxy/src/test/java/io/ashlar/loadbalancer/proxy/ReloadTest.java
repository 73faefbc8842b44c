package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the configuration while the proxy runs. */
@ExtendWith(NettyLeaks.class)
class ReloadTest {
  private static String metrics(ReverseProxy proxy) throws IOException {
    try (Client client = new Client(proxy.adminAddress().orElseThrow())) {
      return client.get("/metrics").response();
    }
  }

  @Test
  void serversThatStayKeepConnectionsAndStatistics() throws IOException {
    try (Origin stays = Origin.of(BackEnd.RESPONSE);
        Origin joins = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.with("", "    policy: round-robin\n", stays);
        Client client = new Client(proxy.address())) {
      client.get("/").response();

      assertThat(proxy.reload(Proxies.config("", "    policy: round-robin\n", stays, joins)))
          .containsExactly(
              "clusters.shop.endpoints: 127.0.0.1:%1$d, 127.0.0.1:%2$d instead of 127.0.0.1:%1$d"
                  .formatted(stays.port(), joins.port()));

      client.get("/").response();
      client.get("/").response();
      assertThat(stays.connections).hasValue(1);
      assertThat(joins.requests).hasSize(1);
      assertThat(metrics(proxy))
          .contains(
              "requests_total{cluster=\"shop\",status=\"2xx\"} 3",
              "reloads_total{result=\"applied\"} 1");
    }
  }

  @Test
  void connectionsToRemovedServersAreClosed() throws IOException {
    try (Origin leaves = Origin.of(BackEnd.RESPONSE);
        Origin joins = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.of(leaves);
        Client client = new Client(proxy.address())) {
      client.get("/").response();
      Proxies.awaitAdmin(proxy, "/metrics", "ashlar_proxy_idle_connections 1.0\n");

      proxy.reload(Proxies.config("", "", joins));

      Awaitility.await()
          .until(() -> metrics(proxy).contains("ashlar_proxy_idle_connections 0.0\n"));
      assertThat(client.get("/").response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(joins.requests).hasSize(1);
    }
  }

  @Test
  void routesPoliciesAndChecksChange() throws IOException {
    try (Origin origin = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      String options = "    policy: ring\n    key: path\n    check: /\n";

      String general = "timeout: 20s\ntrustedProxies: [10.0.0.0/8]\n";

      assertThat(proxy.reload(Proxies.config(general, options, origin)))
          .contains(
              "timeout: 20s instead of 30s",
              "trustedProxies: 10.0.0.0/8 instead of none",
              "clusters.shop.policy: ring instead of least-connections",
              "clusters.shop.key: path instead of none",
              "clusters.shop.check.path: / instead of none");

      assertThat(client.get("/").response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(proxy.reload(Proxies.config(general, options, origin))).isEmpty();
    }
  }

  @Test
  void rejectsChangesThatNeedARestart() throws IOException {
    try (Origin origin = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      ProxyConfig next = Proxies.config("accessLog: /tmp/other.log\n", "", origin);

      assertThatExceptionOfType(ProxyConfigException.class)
          .isThrownBy(() -> proxy.reload(next))
          .withMessage("accessLog needs a restart to change from none");

      assertThat(client.get("/").response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(metrics(proxy)).contains("reloads_total{result=\"rejected\"} 1");
    }
  }

  @Test
  void followsItsFileAndKeepsTheOldConfigurationAfterAnError(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("lb.yaml");
    String text =
        "listen: 127.0.0.1:0\nadmin: 127.0.0.1:0\nwarmUp: 0s\n"
            + "clusters: {a: {endpoints: [\"127.0.0.1:%d\"]}}\nroutes: [{cluster: a}]\n";
    try (Origin first = Origin.of(BackEnd.RESPONSE);
        Origin second = Origin.of(BackEnd.RESPONSE)) {
      Files.writeString(file, text.formatted(first.port()));
      try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.load(file));
          Client client = new Client(proxy.address())) {
        ConfigWatch watch = new ConfigWatch(file, proxy);

        Files.writeString(file, "clusters: none");
        watch.check(false);
        client.get("/").response();
        assertThat(first.requests).hasSize(1);
        assertThat(metrics(proxy)).contains("reloads_total{result=\"rejected\"} 1");

        Files.delete(file);
        watch.check(false);
        Files.writeString(file, text.formatted(second.port()));
        watch.check(false);
        client.get("/").response();
        assertThat(second.requests).hasSize(1);
      }
      assertThatExceptionOfType(IllegalStateException.class)
          .isThrownBy(() -> {
            ReverseProxy closed = ReverseProxy.start(ProxyConfig.load(file));
            closed.close();
            closed.reload(ProxyConfig.load(file));
          });
    }
  }

  /** A reload that failed after changing the clusters would leave the old routes without any. */
  @Test
  void rateLimitCanBeRaisedByAnyFactor() throws IOException {
    try (ReverseProxy proxy = Proxies.start("rateLimit: 1/h\nroutes: [{respond: 200}]")) {
      Proxies.get(proxy, "/");
      proxy.reload(Proxies.yaml("rateLimit: 1/h\nroutes: [{respond: 201}]"));
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 429");

      proxy.reload(Proxies.yaml("rateLimit: 1000/s\nroutes: [{respond: 202}]"));

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 202");
    }
  }

  @Test
  @Tag("long")
  void failedReloadChangesNothingAndLaterReloadsWork(@TempDir Path folder) throws IOException {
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
  @Tag("long")
  void reloadKeepsTheHealthOfServers() throws IOException {
    String twoServers = "clusters: {a: {endpoints: ['%s', '%s'], %s}}\nroutes: [{cluster: a}]\n";
    try (Origin sick = Origin.of(Origin.response(503, ""));
        Origin well = Origin.named("ok");
        ReverseProxy proxy =
            Proxies.start(
                twoServers, sick, well, "check: {path: /, interval: 20ms, timeout: 1m}")) {
      Proxies.awaitAdmin(proxy, "/status", "probe failed");

      proxy.reload(
          Proxies.yaml(
              twoServers,
              sick,
              well,
              "check: {path: /other, timeout: 1m}, slowStart: 1s, ejection: {window: 20}, maxRequests: 5"));

      for (int i = 0; i < 10; i++) {
        assertThat(Proxies.get(proxy, "/")).endsWith("ok");
      }
    }
  }
}
