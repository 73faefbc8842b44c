package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.RELAXED;
import static io.ashlar.examples.shop.RunningShop.awaitStatus;
import static io.ashlar.examples.shop.RunningShop.concurrently;
import static io.ashlar.examples.shop.RunningShop.product;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.examples.shop.standin.StandIns;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The shop as 13 processes, reached over HTTPS through the proxy. */
@Tag("long")
@Timeout(1_800)
class SplitShopTest {
  @TempDir static Path data;
  private static Deployment shop;
  private static Visitor anonymous;

  @BeforeAll
  static void start() throws IOException {
    RedisServer.missing().ifPresent(Assumptions::abort);
    Map<String, String> properties = new HashMap<>(RELAXED);
    properties.put("shop.notifications.limit.burst", "1000000");
    properties.put("shop.orders.payment-check", "2s");
    properties.put("shop.registry.timeout", "60s");
    shop = Deployment.in(data, FreePorts.next(), properties);
    shop.start(Deployment.Layout.SPLIT);
    HttpClient client = shop.client();
    ApiContract contract =
        new ApiContract(
            new Visitor(shop.url(), client, reply -> {}),
            "/openapi/accounts",
            "/openapi/catalog",
            "/openapi/notifications",
            "/openapi/orders");
    // While a service is dead, the proxy responds in its place.
    anonymous =
        new Visitor(
            shop.url(),
            client,
            reply -> {
              if (reply.status() < 502) {
                contract.check(reply);
              }
            });
  }

  @AfterAll
  static void stop() {
    if (shop != null) {
      shop.close();
    }
  }

  @Test
  void oneLoginServesAllServicesAndAnOrderCrossesThem() {
    Visitor browser = anonymous.stranger();
    browser.register(Map.of());
    Visitor api = browser.withToken(browser.grant().text("access_token"));

    Reply unpaid =
        awaitStatus(api, place(api, "first", 2, 19_900, 1, "TRANSFER"), "AWAITING_PAYMENT");
    api.post(unpaid.text("paymentUrl"), Map.of()).expect(200);

    awaitStatus(api, unpaid, "CONFIRMED");
    eventually(
        () -> assertThat(browser.get("/orders").body()).contains("Studio Headphones", "confirmed"));
    eventually(
        () -> assertThat(shop.standIns().mails()).containsKey(unpaid.text("id") + ":CONFIRMED"));
    browser.get("/preferences").expect(200);
    browser.get("/actuator/prometheus").expect(404);
    assertThat(browser.stranger().get("/login").header("Set-Cookie")).contains("Secure");
  }

  @Test
  void rpcChecksTokens() {
    assertThatThrownBy(() -> offer(""))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.code()).isEqualTo(StatusCode.UNAUTHENTICATED));
    assertThatThrownBy(() -> offer(shop.tokens().admin()))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.code()).isEqualTo(StatusCode.PERMISSION_DENIED));
    assertThat(offer(anonymous.clientToken("orders", "stock")))
        .map(Catalog.Offer::priceCents)
        .contains(69_900L);
  }

  private static Optional<Catalog.Offer> offer(String token) {
    try (RpcClient client =
        RpcClient.builder()
            .address("127.0.0.1", shop.rpcPort("catalog"))
            .timeout(Duration.ofMinutes(2))
            .build()) {
      return Metadata.empty()
          .with("authorization", "Bearer " + token)
          .call(() -> client.service(Catalog.class).offer(1));
    }
  }

  @Test
  void consoleShowsTheProcessesAndIssuesTokens() throws IOException {
    eventually(() ->
        assertThat(shop.launcher().describe().lines())
            .hasSize(13)
            .allMatch(line -> line.contains(" is up")));

    shop.tokens().write(1, data.resolve("tokens"));

    assertThat(
            anonymous
                .withToken(Files.readAllLines(data.resolve("tokens")).get(1))
                .get("/api/v1/me")
                .text("email"))
        .isEqualTo("buyer0@shop.example");
  }

  @Test
  @Tag("soak")
  void killingEachProcessLosesNothingAndRepeatsNothing() throws Exception {
    int stock = 1_000_000;
    long product =
        anonymous
            .withToken(shop.tokens().admin())
            .call("POST", "/api/v1/products", product("Brick", "bricks", 1_000, stock))
            .expect(201)
            .json()
            .get("id")
            .asLong();
    Map<String, Accepted> accepted = new ConcurrentHashMap<>();
    AtomicBoolean isRunning = new AtomicBoolean(true);
    List<String> tokens = shop.tokens().customers("load", 4);
    CompletableFuture<?> load =
        CompletableFuture.supplyAsync(() ->
            concurrently(
                4, i -> order(anonymous.withToken(tokens.get(i)), product, accepted, isRunning)));

    try {
      List<String> faults = new ArrayList<>(shop.launcher().names());
      faults.add(faults.size() / 2, "promotion");
      for (String name : faults) {
        awaitMore(accepted, load);
        int before = accepted.size();
        if (name.equals("promotion")) {
          shop.promote();
        } else {
          shop.launcher().kill(name);
          pause(3_000);
          shop.launcher().restart(name);
        }
        System.out.printf("%-14s %s orders accepted meanwhile%n", name, accepted.size() - before);
      }
      awaitMore(accepted, load);
    } finally {
      isRunning.set(false);
    }
    load.get();

    audit(accepted, product, stock);
  }

  @Test
  @Tag("soak")
  void replayWaitsUntilTheReplicaHasTheOrder() throws Exception {
    Visitor customer = anonymous.withToken(shop.tokens().customer("replay@shop.example"));
    Reply placed = awaitStatus(customer, place(customer, "key", 2, 19_900, 1, "CARD"), "CONFIRMED");
    String replica = shop.ordersPrimary().equals("orders-db-a") ? "orders-db-b" : "orders-db-a";
    shop.launcher().kill(replica);
    CompletableFuture<Reply> replay =
        CompletableFuture.supplyAsync(() -> place(customer, "key", 2, 19_900, 1, "CARD"));

    try {
      String waiting =
          "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE 'UPDATE order_request%'";
      eventually(() -> assertThat(number("orders", waiting)).isPositive());
    } finally {
      shop.launcher().restart(replica);
    }

    assertThat(replay.get().text("id")).isEqualTo(placed.text("id"));
  }

  /** An order for which the shop has responded with 201. */
  private record Accepted(int quantity, String method) {
    String outcome() {
      return method.equals("DECLINED_CARD") ? "CANCELLED" : "CONFIRMED";
    }
  }

  private static int order(
      Visitor customer, long product, Map<String, Accepted> accepted, AtomicBoolean isRunning) {
    int count = 0;
    while (isRunning.get()) {
      count++;
      Accepted order =
          new Accepted(
              1 + count % 3,
              count % 10 == 0 ? "DECLINED_CARD" : count % 10 == 5 ? "TRANSFER" : "CARD");
      accepted.put(
          place(customer, "order " + count, product, 1_000, order.quantity(), order.method())
              .text("id"),
          order);
      payTransfers();
      pause(400);
    }
    return count;
  }

  /** Repeats a request with the same key until it is accepted, as a client should. */
  private static Reply place(
      Visitor customer, String key, long product, long cents, int quantity, String method) {
    while (true) {
      try {
        Reply reply = customer.order(key, product, cents, quantity, method);
        if (reply.status() < 502 && reply.status() != 429) {
          return reply.expect(201);
        }
      } catch (UncheckedIOException proxyIsDown) {
        // The outcome is unknown.
      }
      pause(300);
    }
  }

  private static void payTransfers() {
    shop.standIns()
        .charges()
        .forEach((id, charge) -> {
          if (charge.status().equals("PENDING")) {
            anonymous.post(shop.standIns().url() + "/pay/" + id, Map.of());
          }
        });
  }

  private static void audit(Map<String, Accepted> accepted, long product, int stock) {
    Map<String, String> outcomes = new HashMap<>();
    Map<String, StandIns.Charge> charges = new HashMap<>();
    accepted.forEach((id, order) -> {
      outcomes.put(id, order.outcome());
      charges.put(
          id,
          new StandIns.Charge(
              order.quantity() * 1_000L,
              order.outcome().equals("CONFIRMED") ? "PAID" : "DECLINED"));
    });
    long units =
        accepted.values().stream()
            .filter(order -> order.outcome().equals("CONFIRMED"))
            .mapToLong(Accepted::quantity)
            .sum();

    eventually(() -> {
      payTransfers();
      Map<String, String> stored = new HashMap<>();
      sql("orders")
          .sql("SELECT id, status FROM order_summary WHERE product_name = 'Brick'")
          .query()
          .listOfRows()
          .forEach(row -> stored.put("" + row.get("id"), "" + row.get("status")));
      assertThat(stored).isEqualTo(outcomes);
      assertThat(
              number(
                  "orders",
                  "SELECT count(*) FROM ashlar_sharding.saga WHERE state NOT IN ('COMPLETED', 'COMPENSATED')"))
          .isZero();
      assertThat(
              shop.standIns().mails().entrySet().stream()
                  .filter(mail -> mail.getValue().subject().matches("(Confirmed|Cancelled).*Brick"))
                  .map(Map.Entry::getKey))
          .containsExactlyInAnyOrderElementsOf(
              outcomes.entrySet().stream()
                  .map(order -> order.getKey() + ":" + order.getValue())
                  .toList());
    });
    Map<String, StandIns.Charge> atTheProvider = shop.standIns().charges();
    atTheProvider
        .values()
        .removeIf(charge -> charge.cents() == 19_900); // The orders of other tests.
    assertThat(atTheProvider).isEqualTo(charges);
    assertThat(
            number(
                "payments",
                "SELECT sum(cents) FROM payment WHERE status = 'PAID' AND cents <> 19900"))
        .isEqualTo(units * 1_000);
    assertThat(number("catalog", "SELECT stock FROM product WHERE id = " + product))
        .isEqualTo(stock - units);
    System.out.printf(
        "%s orders, %s units, %s repeated requests at the stand-ins%n",
        accepted.size(), units, shop.standIns().repetitions());
  }

  private static void awaitMore(Map<String, Accepted> accepted, CompletableFuture<?> load) {
    int goal = accepted.size() + 20;
    eventually(() -> assertThat(accepted.size() >= goal || load.isDone()).isTrue());
    load.getNow(null);
  }

  private static JdbcClient sql(String part) {
    return Deployment.sql(shop.jdbcUrl(part));
  }

  private static long number(String part, String query) {
    return sql(part).sql(query).query(Long.class).single();
  }

  /** Paces the load and the faults. No assertion depends on it. */
  private static void pause(long millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
