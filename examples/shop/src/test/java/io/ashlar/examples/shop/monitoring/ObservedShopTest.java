package io.ashlar.examples.shop.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.examples.shop.launch.Incidents;
import io.ashlar.examples.shop.observe.Http;
import io.ashlar.examples.shop.observe.Observatory;
import io.ashlar.examples.shop.observe.Server;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The split shop under load, with real servers for metrics, traces and logs. It prints the time to
 * each alert. With Chromium, it leaves the screenshots of the pages in {@code target/screenshots}.
 */
@Tag("soak")
@Timeout(1_800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ObservedShopTest {

  private static final Deque<AutoCloseable> RESOURCES = new ArrayDeque<>();
  private static final List<Picture> PICTURES = new ArrayList<>();

  @TempDir static Path data;
  private static Observatory servers;
  private static Incidents incidents;
  private static Prometheus prometheus;
  private static Instant start;

  /** A page, and a string that shows that it has loaded. */
  private record Picture(String name, URI page, String text) {}

  @BeforeAll
  static void start() throws Exception {
    RedisServer.missing().ifPresent(Assumptions::abort);
    assumeTrue(Server.find("prometheus").isPresent(), "install the package prometheus");
    servers = own(new Observatory(data.resolve("observe"), FreePorts::next));
    servers.start(System.out::println);
    Map<String, String> properties = new HashMap<>(servers.properties());
    properties.put("shop.registry.timeout", "60s");
    Deployment shop = own(Deployment.in(data.resolve("shop"), FreePorts.next(), properties));
    shop.start(Deployment.Layout.SPLIT);
    incidents = own(new Incidents(shop, servers.collectors()));
    Map<String, URI> targets = shop.metrics();
    targets.put("modules", own(new ModuleWorkload(data)).url());
    incidents.load(1);
    await(() -> shop.standIns().mails().size(), mails -> mails >= 10); // New JVMs are slow.
    incidents.load(4);
    servers.watch(shop.logs(), targets);
    System.out.println(servers.describe());
    prometheus = new Prometheus(address(Observatory.PROMETHEUS));
    start = Instant.now();
  }

  private static <T extends AutoCloseable> T own(T resource) {
    RESOURCES.push(resource);
    return resource;
  }

  @AfterEach
  void resolve() throws SQLException {
    incidents.resolve();
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable resource : RESOURCES) {
      resource.close();
    }
  }

  private static URI address(String server) {
    return servers.address(server).orElseThrow(() -> new AssertionError(servers.describe()));
  }

  private static <T> T await(Callable<T> value, Predicate<T> condition) {
    return Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(2))
        .until(value, condition);
  }

  /** Returns the spans in Zipkin as "service: name", with " failed" after an error. */
  private static List<String> spans(String traceId) throws Exception {
    return Http.get(
            address(Observatory.ZIPKIN)
                .resolve("/api/v2/traceMany?traceIds=" + traceId + "," + "1".repeat(32)))
        .path(0)
        .valueStream()
        .map(span ->
            span.at("/localEndpoint/serviceName").asString()
                + ": "
                + span.path("name").asString("").replace("io.ashlar.examples.shop.contract.", "")
                + (span.path("tags").has("error") ? " failed" : ""))
        .toList();
  }

  /** Waits for one of some traces that has all these spans. */
  private static String traceWith(Callable<List<String>> candidates, String... expected) {
    Callable<Optional<String>> search =
        () -> {
          for (String trace : candidates.call()) {
            List<String> missing = new ArrayList<>(List.of(expected));
            spans(trace).forEach(missing::remove);
            if (missing.isEmpty()) {
              return Optional.of(trace);
            }
          }
          return Optional.empty();
        };
    return await(search, Optional::isPresent).orElseThrow();
  }

  private static List<String> failedTraces(String service) throws Exception {
    return Http.get(
            address(Observatory.ZIPKIN)
                .resolve("/api/v2/traces?annotationQuery=error&serviceName=" + service))
        .valueStream()
        .map(trace -> trace.at("/0/traceId").asString())
        .toList();
  }

  /** Waits for all the texts, because the log of each process is shipped separately. */
  private static List<JsonNode> awaitLogLines(String name, String trace, String... texts) {
    String query = "trace.id:" + trace;
    List<JsonNode> lines =
        await(
            () -> servers.logs().orElseThrow().search(query),
            found -> Stream.of(texts).allMatch(found.toString()::contains));
    PICTURES.add(
        new Picture(name + "-log", address(Observatory.LOG_SEARCH).resolve("/?q=" + query), trace));
    URI viewer =
        servers
            .address(Observatory.JAEGER)
            .map(jaeger -> jaeger.resolve("/trace/" + trace))
            .orElse(zipkinPage(trace));
    PICTURES.add(new Picture(name + "-trace", viewer, "Duration"));
    return lines;
  }

  private static URI zipkinPage(String trace) {
    return address(Observatory.ZIPKIN).resolve("/zipkin/traces/" + trace);
  }

  /** Starts an incident, and waits for its alert. */
  private static void provoke(String incident, String alert, String signal) throws Exception {
    assertThat(prometheus.firing()).doesNotContain(alert);
    long begin = System.nanoTime();
    assertThat(incidents.begin(incident)).contains(alert);
    List<String> firing = await(prometheus::firing, alerts -> alerts.contains(alert));
    System.out.printf(
        "%s: %s after %.0f s; firing: %s%n",
        incident, alert, (System.nanoTime() - begin) / 1e9, firing);
    String query = "ALERTS{alertname=\"" + alert + "\"}";
    String now =
        Http.encode(Instant.now().plusSeconds(5).toString().substring(0, 19).replace('T', ' '));
    String page =
        "/classic/graph?g0.tab=1&g0.expr=%s&g0.moment_input=%s&g1.tab=0&g1.expr=%s&g1.end_input=%s&g1.range_input=3m"
            .formatted(Http.encode(query), now, Http.encode(signal), now)
            .replace("+", "%20");
    PICTURES.add(new Picture(incident + "-alert", prometheus.url().resolve(page), "firing"));
  }

  @Test
  @Order(1)
  void oneTraceRunsFromTheProxyToTheMailAndHasItsLogLines() throws Exception {
    String trace =
        traceWith(
            () ->
                prometheus.exemplars(
                    "ashlar_proxy_request_duration_seconds_bucket{cluster=\"orders\"}", start, 0),
            "proxy: post orders",
            "orders: http post /api/v1/orders",
            "orders: catalog/reserve",
            "catalog: update",
            "payments: payments/pay",
            "orders: send orders",
            "notifications: process orders",
            "notifications: process mails");

    awaitLogLines("order", trace, "Order placed", "POST /api/v1/orders 201", "Mail sent");

    if (servers.address(Observatory.JAEGER).isPresent()) {
      JsonNode inJaeger = Http.get(address(Observatory.JAEGER).resolve("/api/traces/" + trace));
      assertThat(inJaeger.at("/data/0/processes").findValuesAsString("serviceName"))
          .contains("proxy", "orders", "catalog", "payments", "notifications");
    }
    PICTURES.add(new Picture("order-zipkin", zipkinPage(trace), "Duration"));
    System.out.println(spans(trace));
  }

  @Test
  @Order(2)
  void quietRunRaisesNoAlertAndEveryQueryHasData() throws Exception {
    await(
        () -> prometheus.query("min(count_over_time(up[10m])) >= 18"), result -> !result.isEmpty());

    assertThat(prometheus.query("count_over_time(ALERTS{alertstate=\"firing\"}[1h])")).isEmpty();
    List<String> empty = new ArrayList<>();
    for (Query panel : Query.ofPanels()) {
      if (prometheus.query(panel.expression()).isEmpty()) {
        empty.add(panel.expression());
      }
    }
    for (Query rule : Query.ofRules()) {
      prometheus.query(rule.expression()); // The result of a silent alert is empty, but no error.
      for (Query.Selector selector : rule.selectors()) {
        if (prometheus.query(selector.name() + selector.matchers()).isEmpty()) {
          empty.add(selector.toString());
        }
      }
    }
    assertThat(empty).isEmpty();
    for (String side : List.of("client", "server")) {
      assertThat(prometheus.exemplars("ashlar_rpc_" + side + "_duration_seconds_bucket", start, 0))
          .isNotEmpty();
    }
    assertThat(prometheus.query("shop_logs_total{result=\"rejected\"} > 0 or up == 0")).isEmpty();
    System.out.println(
        "quiet for "
            + Duration.between(start, Instant.now()).toSeconds()
            + " s; "
            + Query.ofPanels().size()
            + " queries of panels have data");
    System.out.println(
        "series: " + prometheus.query("count by (instance) ({__name__=~\"ashlar_.*\"})"));
  }

  @Test
  @Order(3)
  void poisonousMessage() throws Exception {
    provoke(
        "poison", "MessagingDeadLetters", "max by (name) (ashlar_messaging_inbox_dead_messages)");

    String trace =
        traceWith(
            () -> failedTraces("notifications"),
            "orders-next: send orders",
            "notifications: process orders failed");

    assertThat(awaitLogLines("poison", trace, "dead letter").toString())
        .contains("REFUNDED_IN_PART");
  }

  @Test
  @Order(4)
  void retryStorm() throws Exception {
    provoke(
        "retries",
        "ShopRetryStorm",
        "sum by (method) (rate(ashlar_rpc_client_calls_total{job=\"orders\", method=~\".*pay|.*reserve\"}[20s]))");

    String retry = "orders: resume pay failed";
    String trace =
        traceWith(() -> failedTraces("payments"), "proxy: post orders", retry, retry, retry);

    assertThat(awaitLogLines("retries", trace, "will be retried").toString())
        .contains("down for maintenance");
    await(prometheus::firing, alerts -> alerts.contains("ShopLogsErrors"));
  }

  @Test
  @Order(5)
  void exhaustedPool() throws Exception {
    Instant begin = Instant.now();
    provoke("pool", "ShopPoolExhausted", "sum by (job) (hikaricp_connections_pending)");

    String trace =
        traceWith(
            () -> prometheus.exemplars("ashlar_proxy_request_duration_seconds_bucket", begin, 2.5),
            "catalog: get connection failed");

    awaitLogLines("pool", trace, "Connection is not available");
  }

  /** The pages of Prometheus are those of Debian's package. */
  @Test
  @Order(6)
  void pagesShowTheAlertsTracesAndLines() throws Exception {
    incidents.load(0);

    try (Chromium browser = new Chromium(data.resolve("browser"))) {
      browser.resize(1_200, 2_200);
      for (Picture picture : PICTURES) {
        browser.open(picture.page(), picture.text());
        await(() -> browser.evaluate("String(window.jQuery?.active ?? 0)"), "0"::equals);
        browser.screenshot(picture.name());
      }
    }
  }
}
