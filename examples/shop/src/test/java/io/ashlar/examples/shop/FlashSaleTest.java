package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.concurrently;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

@ExtendWith(RunningShop.Shared.class)
@Tag("long")
class FlashSaleTest {
  private final String id = UUID.randomUUID().toString();
  private final String path = "/api/v1/sales/" + id;
  private final String holders = "sale:{" + id + "}:holders";

  @Test
  void databaseHasTheLastWordWhenRedisLosesItsData(RunningShop shop) {
    open(shop, 5, 600);

    sell(shop, 5, 40, () -> redis(shop).delete(holders));
  }

  @Test
  @Tag("soak")
  void redisKilledInMidSaleSellsEachPhoneOnce() throws IOException {
    try (RunningShop shop = new RunningShop(ShopApplication.class, Map.of("shop.timeout", "5s"))) {
      open(shop, 100, 600);
      Visitor browser = shop.visitor();
      browser.register(Map.of());

      sell(
          shop,
          100,
          10_000,
          () -> {
            shop.redis.kill(); // This server persists nothing.
            browser.get("/products/1").expect(200);
            assertThat(browser.get("/sales/" + id).expect(200).body())
                .contains("the count is not shown");
            browser.get("/orders").expect(503);
            assertThat(shop.visitor().get("/login").expect(503).body()).contains("Retry later");
            shop.redis.restart();
          });
    }
  }

  @Test
  void buyerWhoHasCancelledCanBuyAgainBeforeTheRefund(RunningShop shop) {
    open(shop, 1, 600);
    Visitor buyer = shop.customer();
    Map<String, String> purchase = Map.of("paymentMethod", "TRANSFER");
    Reply first = buyer.call("POST", path + "/orders", purchase).expect(201);
    RunningShop.awaitStatus(buyer, first, "AWAITING_PAYMENT");

    shop.standIns.setChargesFail(true);
    try {
      buyer.call("POST", "/api/v1/orders/" + first.text("id") + "/cancellation", "").expect(200);

      assertThat(buyer.call("POST", path + "/orders", purchase).expect(201).text("id"))
          .isNotEqualTo(first.text("id"));
    } finally {
      shop.standIns.setChargesFail(false);
    }
  }

  /** Lets all buyers try until they get a decision, and causes a fault after a third is sold. */
  private void sell(RunningShop shop, int units, int buyers, Runnable fault) {
    List<String> tokens = shop.tokens.customers(id, buyers);
    AtomicInteger told = new AtomicInteger();
    LongAdder retries = new LongAdder();
    Map<Integer, String> sold = new ConcurrentHashMap<>();
    IntFunction<Integer> attempt =
        i -> {
          AtomicReference<Reply> last = new AtomicReference<>();
          // A buyer's retries. Exceptions must stay unwrapped, or the outer wait would retry them.
          Awaitility.await()
              .pollInSameThread()
              .pollInterval(Duration.ofMillis(30))
              .atMost(Duration.ofMinutes(2))
              .untilAsserted(() -> {
                retries.add(last.get() == null ? 0 : 1);
                last.set(buy(shop.visitor().withToken(tokens.get(i)), "CARD"));
                assertThat(last.get().status()).isNotIn(429, 503);
              });
          if (last.get().status() != 409
              && sold.put(i, last.get().expect(201).text("id")) == null
              && told.incrementAndGet() == units / 3 + 1) {
            fault.run();
          }
          return i;
        };

    concurrently(buyers, attempt);
    int inTheRush = sold.size();
    // A reservation whose response was lost has blocked its unit for a moment.
    AtomicInteger latecomer = new AtomicInteger(buyers);
    eventually(() -> {
      attempt.apply(Math.floorMod(latecomer.decrementAndGet(), buyers));
      assertThat(sold.size()).isGreaterThanOrEqualTo(units);
    });

    JdbcClient sql = Deployment.sql(shop.database);
    assertThat(sold).hasSize(units);
    assertThat(
            sql.sql("SELECT order_id FROM sale_unit WHERE sale = ?")
                .param(id)
                .query(String.class)
                .list())
        .containsExactlyInAnyOrderElementsOf(sold.values());
    String confirmed =
        "SELECT count(*) || ' orders, ' || count(DISTINCT customer) || ' buyers' FROM order_summary WHERE customer LIKE ? AND status = 'CONFIRMED'";
    eventually(() ->
        assertThat(sql.sql(confirmed).param(id + "%").query(String.class).single())
            .isEqualTo(units + " orders, " + units + " buyers"));
    System.out.printf(
        "%s buyers, %s told sold (%s in the rush), %s retries%n",
        buyers, sold.size(), inTheRush, retries);
  }

  @Test
  @Tag("long")
  void buyerWhoRepeatsTheRequestGetsTheSameOrder(RunningShop shop) {
    open(shop, 2, 600);
    Visitor buyer = shop.customer();
    String order = buy(buyer, "CARD").expect(201).text("id");

    assertThat(buy(buyer, "CARD").expect(201).text("id")).isEqualTo(order);
    buy(shop.customer(), "CARD").expect(201);
    redis(shop).delete(List.of(holders, "sale:{" + id + "}:fresh"));

    buy(shop.customer(), "CARD").expect(409);
    assertThat(buy(buyer, "CARD").expect(201).text("id")).isEqualTo(order);
    assertThat(buyer.get("/sales/" + id).body()).contains("Sold out");
  }

  @Test
  @Tag("long")
  void reservationWithoutAnOrderReturns(RunningShop shop) {
    open(shop, 1, 600);
    // The state after a process has died between the script and its commit.
    redis(shop)
        .opsForZSet()
        .add(holders, "lost@shop.example", System.currentTimeMillis() + 86_400_000);
    buy(shop.customer(), "CARD").expect(409);

    redis(shop).opsForZSet().add(holders, "lost@shop.example", System.currentTimeMillis() - 60_000);

    eventually(() -> assertThat(buy(shop.customer(), "CARD").status()).isEqualTo(201));
  }

  @Test
  @Tag("long")
  void soldOutIsRememberedButNotForHoldersOrForgedTokens(RunningShop shop) {
    open(shop, 1, 600);
    Visitor holder = shop.customer();
    String order = buy(holder, "CARD").expect(201).text("id");

    eventually(() -> {
      Visitor late = shop.customer();
      buy(late, "CARD").expect(409);
      assertThat(buy(late, "GOLD").status()).as("the body is not even read").isEqualTo(409);
    });

    assertThat(buy(holder, "CARD").expect(201).text("id")).isEqualTo(order);
    buy(shop.visitor().withToken("forged"), "CARD").expect(401);
  }

  @Test
  @Tag("long")
  void unpaidOrderReturnsItsUnitAfterItsTimeLimit(RunningShop shop) {
    open(shop, 1, 1);
    Visitor slow = shop.customer();
    Reply order = buy(slow, "TRANSFER").expect(201);
    JdbcClient sql = shop.context.getBean(JdbcClient.class);

    eventually(() -> {
      // The periodic check of the payment, which these tests have set to a day.
      sql.sql("UPDATE ashlar_sharding.saga SET due = now() WHERE id = ?")
          .param(order.text("id"))
          .update();
      assertThat(slow.get(order.header("Location")).text("reason")).isEqualTo("not paid in time");
    });

    eventually(() -> assertThat(slow.get(path).text("left")).isEqualTo("1"));
    buy(shop.customer(), "CARD").expect(201);
  }

  @Test
  @Tag("long")
  void botIsLimited(RunningShop shop) {
    open(shop, 1, 600);
    Visitor bot = shop.customer();

    eventually(() -> assertThat(concurrently(8, i -> buy(bot, "CARD").status())).contains(429));
  }

  @Test
  @Tag("long")
  void saleGoesOnWhileRedisFails(RunningShop shop) {
    open(shop, 1, 600);
    Visitor browser = shop.visitor();
    browser.register(Map.of());

    redis(shop).opsForValue().set(holders, "the wrong type, so that the script fails");

    assertThat(browser.get("/sales/" + id).expect(200).body()).contains("the count is not shown");
    String checkout = "/checkout/sales/" + id;
    assertThat(
            browser.submit(checkout, checkout, Map.of("paymentMethod", "CARD")).header("Location"))
        .contains("/orders/");
    buy(shop.customer(), "CARD").expect(409);
  }

  @Test
  void pagesGiveTheRealReasonWhyThereIsNoFurtherUnit(RunningShop shop) {
    open(shop, 2, 600);
    Visitor browser = shop.visitor();
    browser.register(Map.of());
    String checkout = "/checkout/sales/" + id;
    Map<String, String> form = Map.of("paymentMethod", "CARD");
    browser.submit(checkout, checkout, form).expect(302);

    String second = browser.submit(checkout, checkout, form).header("Location");
    shop.admin().call("DELETE", path, "").expect(204);

    assertThat(browser.get(second).body()).contains("one unit for each customer");
    eventually(() ->
        assertThat(browser.get("/sales/" + id).body())
            .contains("has ended")
            .doesNotContain("Sold out"));
  }

  @Test
  @Tag("long")
  void peakIsShed(RunningShop shop) {
    open(shop, 1, 600);
    Visitor buyer = shop.customer();
    Bulkhead shedder = shop.context.getBean(Bulkhead.class);
    int permits = shedder.limit();

    IntStream.range(0, permits)
        .forEach(i -> eventually(() -> assertThat(shedder.tryAcquire()).isTrue()));
    try {
      assertThat(buy(buyer, "CARD").expect(503).header("Retry-After")).isNotEmpty();
      buyer.get("/products/1").expect(200);
    } finally {
      IntStream.range(0, permits).forEach(i -> shedder.release());
    }

    buy(buyer, "CARD").expect(201);
  }

  @Test
  @Tag("long")
  void saleTakesItsUnitsFromTheCatalogOnce(RunningShop shop) {
    long product = shop.newProduct(10);

    shop.admin().call("PUT", path, terms(product, 11, 600)).expect(400);
    shop.admin().call("PUT", path, terms(product, 4, 600)).expect(200);
    shop.admin().call("PUT", path, terms(product, 4, 600)).expect(200);
    shop.admin().call("PUT", path, terms(product, 5, 600)).expect(409);
    shop.customer().call("PUT", path, terms(product, 4, 600)).expect(403);

    assertThat(shop.stock(product)).isEqualTo(6);
    shop.visitor().get("/api/v1/sales/unknown").expect(404);
  }

  @Test
  @Tag("long")
  void endedSaleReturnsItsUnitsToTheCatalogOnce(RunningShop shop) {
    long product = shop.newProduct(3);
    shop.admin().call("PUT", path, terms(product, 3, 600)).expect(200);
    Visitor buyer = shop.customer();
    String order = buy(buyer, "TRANSFER").expect(201).header("Location");

    shop.admin().call("DELETE", path, "").expect(204);
    shop.admin().call("DELETE", path, "").expect(204);

    buy(shop.customer(), "CARD").expect(409);
    assertThat(shop.stock(product)).isEqualTo(2);
    buyer.call("POST", order + "/cancellation", "").expect(200);
    eventually(() -> assertThat(shop.stock(product)).isEqualTo(3));
  }

  private void open(RunningShop shop, int units, int payWithinSeconds) {
    shop.admin()
        .call("PUT", path, terms(shop.newProduct(units), units, payWithinSeconds))
        .expect(200);
  }

  private static Map<String, Object> terms(long product, int units, int payWithinSeconds) {
    return Map.of(
        "productId",
        product,
        "units",
        units,
        "priceCents",
        99,
        "payWithinSeconds",
        payWithinSeconds);
  }

  private Reply buy(Visitor buyer, String method) {
    return buyer.call("POST", path + "/orders", Map.of("paymentMethod", method));
  }

  private static StringRedisTemplate redis(RunningShop shop) {
    return shop.context.getBean(StringRedisTemplate.class);
  }
}
