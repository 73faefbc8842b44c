package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyConfigTest {
  private static final String VALID =
      """
      listen: 127.0.0.1:8080
      timeout: 2m
      clusters:
        shop:
          endpoints: ["127.0.0.1:9001", "[::1]:9002 weight=3"]
      routes:
        - cluster: shop
      """;

  @Test
  void readsAFileWithDefaults() {
    ProxyConfig config = ProxyConfig.parse("lb", VALID);

    assertThat(config.timeout).isEqualTo(Duration.ofMinutes(2));
    assertThat(config.admin.getPort()).isEqualTo(9900);
    assertThat(config.clusters.get("shop").policy().name()).isEqualTo("peak-ewma");
    assertThat(config.clusters.get("shop").endpoints().get(1).weight()).isEqualTo(3);
    assertThat(config.routes).containsExactly(new ProxyConfig.Route("", "/", "shop"));
  }

  /** Each error names the option. The first text is replaced by the second. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "timeout: 2m | timeout: 2h | lb: timeout: 2h is not a duration",
        "timeout: 2m | timeot: 2m | lb: timeot is unknown, there are [accessLog, admin",
        "timeout: 2m | transport: fast | lb: transport: transport fast is not auto or nio",
        "timeout: 2m | threads: many | lb: threads: many is not a number",
        "timeout: 2m | timeout: [1] | lb: timeout is not a single value",
        "timeout: 2m | trustedProxies: [10.0.0.0/33] | trustedProxies: 10.0.0.0/33 is not an IP",
        "timeout: 2m | trustedProxies: [front] | lb: trustedProxies: front is not an IP address",
        "timeout: 2m | trustedProxies: 10.0.0.1 | lb: trustedProxies is not a list",
        "127.0.0.1:8080 | 8080 | lb: listen: 8080 is not host:port",
        "127.0.0.1:9001 | nowhere.invalid:1 | clusters.shop.endpoints: unknown host nowhere.invalid",
        "weight=3 | weight=x | clusters.shop.endpoints: weight x is not a whole number",
        "endpoints: | policy: best, endpoints: | lb: ",
        "[::1]:9002 | 127.0.0.1:9001 | lb: endpoint 127.0.0.1:9001 is listed twice",
        "endpoints: | servers: | lb: clusters.shop.servers is unknown",
        "- cluster: shop | - path: / | lb: routes[0].cluster is missing",
        "- cluster: shop | - cluster: stop | there is no cluster stop for the route /, only [shop]",
        "- cluster: shop | - {cluster: shop, path: a} | path a of a route does not begin with a slash",
        "- cluster: shop | [] | lb: routes is not a list with at least one item",
        "routes: | routes: { | lb: ",
        "  shop: | '  a b:' | lb: clusters: a b is not a name",
      })
  void namesTheOptionInErrors(String text, String replacement, String message) {
    assertThat(VALID).contains(text);
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.parse("lb", VALID.replace(text, replacement)))
        .withMessageContaining(message);
  }

  @Test
  void refusesWhatIsNoConfiguration() {
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.parse("lb", ""))
        .withMessage("lb: the file is not a map");
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(
            () -> ProxyConfig.parse("lb", VALID.replace("  shop:\n", "  shop:\n    key: x\n")))
        .withMessage("lb: clusters.shop.key: key x is not none, client, path or header NAME");
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.load(Path.of("nothing.yaml")))
        .withMessageStartingWith("nothing.yaml cannot be read");
  }

  /** The reference is generated with {@code --reference}. */
  @Test
  void hasACompleteReference() throws IOException {
    Path page = MarkdownSnippets.moduleDirectory().resolve("docs/configuration.md");

    assertThat(Files.readString(page)).endsWith(ConfigOption.reference());
  }
}
