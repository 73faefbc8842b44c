package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.testkit.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes the proxy. Version 2.42 rejected a page with an exemplar on a count.
 */
@Tag("long")
class PrometheusTest {
  @TempDir Path folder;

  @Test
  void storesTheMetricsOfSampledRequests() throws IOException, InterruptedException {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, "prometheus"))),
        "install the package prometheus");
    try (Origin origin = Origin.named("a");
        ReverseProxy proxy = Proxies.with("traceSampling: 1\n", "", origin)) {
      Proxies.get(proxy, "/");
      Proxies.awaitAdmin(proxy, "/metrics", "seconds_count{cluster=\"shop\"} 1");
      Path config =
          Files.writeString(
              folder.resolve("prometheus.yml"),
              """
              global: {scrape_interval: 1s}
              scrape_configs: [{job_name: proxy, static_configs: [{targets: ["127.0.0.1:%d"]}]}]
              """
                  .formatted(proxy.adminAddress().orElseThrow().getPort()));
      InetSocketAddress api = new InetSocketAddress("127.0.0.1", FreePorts.next());
      Process prometheus =
          new ProcessBuilder(
                  "prometheus",
                  "--config.file=" + config,
                  "--storage.tsdb.path=" + folder.resolve("data"),
                  "--web.listen-address=127.0.0.1:" + api.getPort())
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("log").toFile())
              .start();
      try {
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .until(() -> targets(api).matches("(?s).*\"health\":\"(up|down)\".*"));

        assertThat(targets(api)).contains("\"health\":\"up\"");
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  private static String targets(InetSocketAddress api) throws IOException {
    try (InputStream response =
        URI.create("http://127.0.0.1:" + api.getPort() + "/api/v1/targets").toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
