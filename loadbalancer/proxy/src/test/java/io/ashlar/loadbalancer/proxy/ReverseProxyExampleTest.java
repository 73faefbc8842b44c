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

/** The code and the configuration in the README. */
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

      // snippet: embedded
      ProxyConfig config = ProxyConfig.load(file);
      try (ReverseProxy proxy = ReverseProxy.start(config)) {
        callThrough(proxy.address());
      }
      // end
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
