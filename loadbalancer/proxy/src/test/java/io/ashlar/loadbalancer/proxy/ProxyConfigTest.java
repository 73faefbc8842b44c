package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.testkit.clock.DurationSyntax;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    Settings settings = ProxyConfig.parse("lb", VALID).settings;

    assertThat(settings.timeouts().pauseNanos()).isEqualTo(Duration.ofMinutes(2).toNanos());
    assertThat(settings.admin().getPort()).isEqualTo(9900);
    assertThat(settings.clusters().get("shop").policy().name()).isEqualTo("least-connections");
    assertThat(settings.clusters().get("shop").endpoints().get(1).weight()).isEqualTo(3);
    assertThat(settings.routes())
        .singleElement()
        .extracting(route -> route.match() + " " + route.action())
        .isEqualTo("/** shop");
  }

  @Test
  void readsTheCommonSyntaxOfDurations() {
    DurationSyntax.check(
        text -> {
          Settings settings =
              ProxyConfig.parse("lb", VALID.replace("2m", "'" + text + "'")).settings;
          return Duration.ofNanos(settings.timeouts().pauseNanos());
        },
        ProxyConfigException.class);
  }

  @ParameterizedTest
  @CsvSource({"null", "~", "off", "None", "false", "no"})
  void wordForNothingDoesNotBecomeAName(String word) {
    for (String yaml :
        List.of(VALID + "accessLog: %s", VALID + "    host: %s", VALID + "    host: [a, %s]")) {
      assertThatThrownBy(() -> ProxyConfig.parse("lb", yaml.formatted(word)))
          .hasMessageContainingAll("at line ", "write none");
    }
    assertThat(ProxyConfig.parse("lb", VALID + "accessLog: '" + word + "'").settings.accessLog())
        .isEqualTo(word);
  }

  @Test
  void quotedWordForNothingIsANameInAList() {
    assertThat(ProxyConfig.parse("lb", VALID + "    host: ['null']").settings.routes()).hasSize(1);
  }

  @Test
  void syntaxErrorMentionsANoBreakSpace() {
    assertThatThrownBy(() -> ProxyConfig.parse("lb", "# A copy\naccessLog:\u00a0none\n" + VALID))
        .hasMessageContaining("line 2 has a no-break space");
  }

  @Test
  void flagsIgnoreCase() {
    assertThat(
            ProxyConfig.parse("lb", VALID + "    path: /a\n    stripPrefix: True")
                .settings
                .routes())
        .allMatch(route -> route.stripPrefix());
  }

  @Test
  void fileInAnotherEncodingOrOfAnAbsurdSizeIsRejectedByName(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("lb.yaml"), VALID, StandardCharsets.UTF_16);
    assertThatThrownBy(() -> ProxyConfig.load(file))
        .hasMessageContaining("lb.yaml is not in UTF-8");

    Files.write(file, new byte[5 << 20]);
    assertThatThrownBy(() -> ProxyConfig.load(file)).hasMessageContaining("larger than 4 MiB");
  }

  @Test
  void replacesVariablesWithoutChangingTheStructure() {
    String yaml =
        "{listen: '${HOST:-127.0.0.1}:${PORT}', routes: [{respond: {body: '${BODY} $${PORT}'}}]}";

    Settings settings =
        ProxyConfig.parse("lb", yaml, Map.of("PORT", "81", "BODY", "'}, {$1")).settings;

    assertThat(settings.listeners().get(0).address().getPort()).isEqualTo(81);
    assertThat(((Action.Respond) settings.routes().get(0).action()).body())
        .isEqualTo("'}, {$1 ${PORT}");
  }

  /** Fails if YAML's types change a value: 1.10 became 1.1. */
  @ParameterizedTest
  @CsvSource({"1.10, 1.10", "12e45678, 12e45678", "null, null", "'', ''", "${A}, b"})
  void keepsUnquotedValuesAsWritten(String written, String expected) {
    Settings settings =
        ProxyConfig.parse("lb", "routes:\n- respond:\n    body: " + written, Map.of("A", "b"))
            .settings;

    assertThat(((Action.Respond) settings.routes().get(0).action()).body()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2k, 2048", "1m, 1048576", "10MiB, 10485760", "1GB, 1000000000"})
  void readsSizes(String size, long bytes) {
    assertThat(
            ProxyConfig.parse("lb", VALID + "maxBodySize: " + size)
                .settings
                .routes()
                .get(0)
                .maxBodyBytes())
        .isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          timeout: 0s | | | write none for no time limit
          timeout: 999999999m | | | exceeds the maximum
          maxClients: 0 | | | not a number from 1
          maxBodySize: 0 | | | positive size
          rateLimit: 10 | | | not a rate
          adminToken: short | | | at least 16 characters
          traceSampling: 2 | | | not a fraction
          allow: none | | | ambiguous
          accessLog: '${NO_SUCH_VARIABLE}' | | | NO_SUCH_VARIABLE is not set
          accessLog: '${oops' | | | a variable is written as
          listen: [{address: '127.0.0.1:0', redirectToHttps: true}] | | | needs a listener with certificates
          listen: [{address: '127.0.0.1:0', proxyProtocol: true}] | | | needs trustedProxies
          listen: ['127.0.0.1:81', '127.0.0.1:81'] | | | listed twice
          listen: {address: '127.0.0.1:0', certificates: {certificate: no.pem, key: no.key}} | | | certificate at line 1, column 62: the value is not the path of a readable file
          | check: health | | begins with a slash
          | check: /is alive | | has no spaces
          | check: {path: tcp, host: a} | | no host and no status
          | check: {path: /, interval: 0s} | | not above 0
          | check: {path: /, status: ok} | | not a status
          | policy: ring | | needs a key
          | key: client | | ignores keys
          | protocol: https | | not http1 or http2
          | tls: on | | not true, false or a map
          | tls: {ca: no.pem} | | tls.ca at line 2
          | ejection: {failureRate: 0} | | clusters.a.ejection
          | source: registry | | either endpoints or a source
          | | {host: 'shop.example:8080', cluster: a} | without scheme and port
          | | {host: 'shop.*', cluster: a} | routes[0].host
          | | {path: '/api/*', cluster: a} | already matches all paths below it
          | | {path: /a/../b, cluster: a} | can never match
          | | {path: /a, exactPath: /b, cluster: a} | cannot be combined
          | | {cluster: a}, {path: /a, cluster: a} | routes[1] can never match
          | | {host: '*.example', cluster: a}, {host: a.example, respond: 404} | routes[1] can never match
          | | {method: [GET, POST], cluster: a}, {method: post, respond: 405} | routes[1] can never match
          | | {method: 'GET POST', cluster: a} | routes[0].method
          | | {clusters: {a: 0}} | above 0
          | | {cluster: a, respond: 200} | exactly one of
          | | {cluster: a, stripPrefix: true} | needs a path
          | | {respond: 200, retries: 1} | no effect
          | | {respond: {status: 204, body: a}} | has no body
          | | {redirect: {to: /a, status: 304}} | is not 301
          | | {redirect: 'https://$host/'} | a variable of nginx
          | | {redirect: 'https://a{uri}'} | an unknown placeholder
          | | {cluster: a, requestHeaders: {set: {Host: a}}} | use rewriteHost
          | | {cluster: a, responseHeaders: {remove: Content-Length}} | managed by the proxy
          """)
  void rejectsOptionsThatCannotWork(String general, String cluster, String routes, String message) {
    String yaml =
        "%s%nclusters: {a: {endpoints: '127.0.0.1:1', %s}}%nroutes: [%s]"
            .formatted(
                Objects.toString(general, ""),
                Objects.toString(cluster, ""),
                Objects.toString(routes, "{cluster: a}"));

    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.parse("lb", yaml))
        .withMessageContaining(message);
  }

  /** Each error names the option. The first text is replaced with the second. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "timeout: 2m | timeout: 2w | lb: timeout at line 2, column 10: the value is not a duration",
        "timeout: 2m | timeot: 2m | lb: the file has an unknown option at line 2, column 1; the valid options are [accessLog, admin",
        "timeout: 2m | transport: fast | lb: transport at line 2, column 12: the value is not auto or nio",
        "timeout: 2m | threads: many | lb: threads at line 2, column 10: the value is not a number",
        "timeout: 2m | timeout: [1] | lb: timeout is not a single value",
        "timeout: 2m | trustedProxies: [10.0.0.0/33] | trustedProxies at line 2, column 18: the value is not an IP",
        "timeout: 2m | trustedProxies: [front] | lb: trustedProxies at line 2, column 18: the value is not an IP address",
        "127.0.0.1:8080 | 8080 | lb: listen[0].address at line 1, column 9: the value is not host:port",
        "127.0.0.1:9001 | 10.0.0.300:1 | clusters.shop.endpoints at line 5, column 17: the value is not host:port",
        "weight=3 | weight=x | clusters.shop.endpoints at line 5, column 35: the value is not a number",
        "endpoints: | policy: best, endpoints: | lb: ",
        "[::1]:9002 | 127.0.0.1:9001 | endpoints: 127.0.0.1:9001 is listed twice",
        "endpoints: | servers: | lb: clusters.shop has an unknown option at line 5, column 5",
        "- cluster: shop | - path: / | lb: routes[0] needs exactly one of",
        "- cluster: shop | - cluster: stop | there is no such cluster; the configured clusters are [shop]",
        "- cluster: shop | - {cluster: shop, path: a} | routes[0].path at line 7, column 27: the value does not begin with a slash",
        "- cluster: shop | [] | lb: routes is not a list with at least one item",
        "routes: | routes: { | lb: line 7, column 3: expected the node content",
        "timeout: 2m | timeout: [2m | expected ',' or ']', in the part that begins at line 2, column 10",
        "timeout: 2m | listen: none | lb: line 2, column 1: found duplicate key",
        "  shop: | '  a b:' | lb: clusters at line 4, column 5: a name may have only",
      })
  void namesTheOptionInErrors(String text, String replacement, String message) {
    assertThat(VALID).contains(text);
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.parse("lb", VALID.replace(text, replacement)))
        .withMessageContaining(message);
  }

  @Test
  void rejectsInputThatIsNotAConfiguration() {
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.parse("lb", ""))
        .withMessage("lb: the file is not a map");
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(
            () -> ProxyConfig.parse("lb", VALID.replace("  shop:\n", "  shop:\n    key: x\n")))
        .withMessage(
            "lb: clusters.shop.key at line 5, column 10: the value is not none, client, path or header NAME");
    assertThatExceptionOfType(ProxyConfigException.class)
        .isThrownBy(() -> ProxyConfig.load(Path.of("nothing.yaml")))
        .withMessageStartingWith("nothing.yaml cannot be read");
  }
}
