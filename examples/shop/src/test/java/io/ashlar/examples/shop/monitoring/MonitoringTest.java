package io.ashlar.examples.shop.monitoring;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.examples.shop.RunningShop;
import io.ashlar.examples.shop.ShopApplication;
import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.observe.OtlpRelay;
import io.ashlar.examples.shop.observe.SpanCollectors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The shop with the profile {@code observe}, in this JVM and without monitoring servers. */
@Tag("long")
class MonitoringTest {
  private static final List<JsonNode> SPANS = new CopyOnWriteArrayList<>();
  private static HttpServer collector;
  private static OtlpRelay relay;
  private static RunningShop shop;
  private static String firstPage;

  @BeforeAll
  static void start() throws IOException {
    collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          try (exchange) {
            JsonMapper.shared()
                .readTree(exchange.getRequestBody().readAllBytes())
                .forEach(SPANS::add);
            exchange.sendResponseHeaders(202, -1);
          }
        });
    collector.start();
    relay =
        new OtlpRelay(
            new SpanCollectors(
                List.of(URI.create("http://127.0.0.1:" + collector.getAddress().getPort()))));
    shop =
        new RunningShop(
            ShopApplication.class,
            Map.of(
                "spring.profiles.include",
                "observe",
                "management.opentelemetry.tracing.export.otlp.endpoint",
                relay.url().toString(),
                "management.opentelemetry.tracing.export.schedule-delay",
                "100ms",
                "management.tracing.sampling.probability",
                "0",
                "logging.level.io.ashlar.examples.shop.orders",
                "error"));
    shop.visitor().get("/products/2").expect(200);
    eventually(() -> assertThat(metrics()).contains("http_server_requests"));
    firstPage = metrics();
  }

  @AfterAll
  static void stop() throws IOException {
    if (shop != null) {
      shop.close();
    }
    relay.close();
    collector.stop(0);
  }

  private static String metrics() {
    return shop.visitor().get("/actuator/prometheus").expect(200).body();
  }

  private static double value(String series) {
    return metrics()
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .sum();
  }

  private static Visitor.Reply order(Visitor customer, String method, String traceId) {
    Map<String, Object> order =
        Map.of("productId", 2, "priceCents", 19_900, "quantity", 1, "paymentMethod", method);
    return customer
        .call(
            "POST",
            "/api/v1/orders",
            order,
            "Idempotency-Key",
            traceId,
            "traceparent",
            "00-" + traceId + "-00f067aa0ba902b7-01")
        .expect(201);
  }

  private static String newTraceId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private static List<String> spanNames(String traceId) {
    return SPANS.stream()
        .filter(span -> span.get("traceId").asString().equals(traceId))
        .map(
            span -> span.get("name").asString() + (span.path("tags").has("error") ? " failed" : ""))
        .toList();
  }

  /** The page is from before the first order and the first error, so all counters start at zero. */
  @Test
  void everySeriesOfAPanelOrRuleExistsAndARenamedOneIsFound(@TempDir Path data)
      throws IOException, SQLException {
    String page;
    try (ModuleWorkload modules = new ModuleWorkload(data)) {
      page = firstPage + modules.scrapeWithProxyAndShipper();
    }

    assertThat(missingIn(page)).isEmpty();

    assertThat(missingIn(page.replace("ashlar_raft_term", "ashlar_raft_epoch")))
        .singleElement()
        .asString()
        .contains("raft.json", "ashlar_raft_term");
    assertThat(missingIn(page.replace("status=\"5xx\"", "status=\"5\""))).isNotEmpty();
    assertThat(missingIn(page.replace("method=\"", "operation=\"")))
        .anyMatch(fault -> fault.endsWith("the label method"));
  }

  private static List<String> missingIn(String page) throws IOException {
    Scrape scrape = new Scrape(page);
    List<Query> rules = Query.ofRules();
    rules.stream()
        .filter(rule -> rule.source().contains(":"))
        .forEach(rule -> scrape.record(rule.source(), rule.labels()));
    return Stream.concat(Query.ofPanels().stream(), rules.stream())
        .flatMap(query -> scrape.missing(query).stream())
        .toList();
  }

  @Test
  void traceOfAnOrderSurvivesARetryAndReachesItsMail() {
    String trace = newTraceId();
    shop.standIns().setChargesFail(true);
    try {
      order(shop.customer(), "CARD", trace);
    } finally {
      shop.standIns().setChargesFail(false);
    }

    eventually(() ->
        assertThat(spanNames(trace))
            .contains(
                "http post /api/v1/orders",
                "insert",
                "commit",
                "resume pay",
                "send orders",
                "process orders",
                "process mails"));
    assertThat(value("shop_orders_retries_total")).isPositive();
    assertThat(metrics()).doesNotContain("ashlar_messaging_process", "shop_saga_resume");
    assertThat(
            shop.visitor()
                .get("/actuator/prometheus", "Accept", "application/openmetrics-text")
                .body())
        .containsPattern("http_server_requests_seconds_bucket.* # \\{.*trace_id=")
        .doesNotContainPattern("_count.* # ");
    assertThat(SPANS.toString()).doesNotContain("actuator", "@shop.example");
  }

  @Test
  void failedStatementHasASpan() {
    String trace = newTraceId();

    shop.visitor()
        .get("/api/v1/products?q=%00", "traceparent", "00-" + trace + "-00f067aa0ba902b7-01")
        .expect(400);

    eventually(() -> assertThat(spanNames(trace)).contains("select failed"));
  }

  @Test
  void businessMetersCountCommittedChanges() {
    double revenue = value("shop_revenue_dollars_total");
    Visitor customer = shop.customer();

    order(customer, "CARD", newTraceId());
    order(customer, "DECLINED_CARD", newTraceId());
    String unpaid = "/api/v1/orders/" + order(customer, "TRANSFER", newTraceId()).text("id");
    eventually(() -> assertThat(customer.get(unpaid).text("status")).isEqualTo("AWAITING_PAYMENT"));
    customer.call("POST", unpaid + "/cancellation", "").expect(200);
    customer.call("POST", unpaid + "/cancellation", "").expect(200);

    eventually(() -> {
      assertThat(value("shop_revenue_dollars_total")).isEqualTo(revenue + 199);
      assertThat(value("shop_orders_total{status=\"cancelled\"}")).isEqualTo(2);
    });
    assertThat(value("shop_payments_abandoned_total")).isEqualTo(1);
  }
}
