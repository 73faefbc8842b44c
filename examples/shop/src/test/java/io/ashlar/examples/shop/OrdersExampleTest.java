package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.awaitStatus;
import static io.ashlar.examples.shop.RunningShop.concurrently;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.standin.StandIns;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Guard;
import io.ashlar.spring.guard.Guards;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The life of an order, over REST and through the pages. */
@ExtendWith(RunningShop.Shared.class)
class OrdersExampleTest {
  private final RunningShop shop;
  private final Visitor customer;
  private final long product;

  OrdersExampleTest(RunningShop shop) {
    this.shop = shop;
    customer = shop.customer();
    product = shop.newProduct(10);
  }

  @Test
  void orderIsReservedPaidConfirmedAndNotified() {
    Reply placed = customer.order("first", product, 1_000, 3, "CARD").expect(201);

    String id = awaitStatus(customer, placed, "CONFIRMED").text("id");
    assertThat(
            customer.get(placed.header("Location") + "/events").json().findValuesAsString("type"))
        .containsExactly("Placed", "Reserved", "Paid", "Confirmed");
    assertThat(shop.stock(product)).isEqualTo(7);
    assertThat(shop.standIns.charges()).containsEntry(id, new StandIns.Charge(3_000, "PAID"));
    eventually(() -> assertThat(shop.standIns.mails()).containsKey(id + ":CONFIRMED"));
    assertThat(customer.get(shop.standIns.url() + "/").body()).contains("Confirmed: 3 x Brick");
  }

  @Test
  void sixtyFourEqualRequestsAtOnceCreateOneOrder() {
    List<Reply> replies =
        concurrently(64, i -> customer.order("same", product, 1_000, 1, "CARD").expect(201));

    assertThat(replies.stream().map(reply -> reply.text("id")).distinct()).hasSize(1);
    assertThat(replies)
        .filteredOn(reply -> reply.header("Idempotent-Replayed").equals("false"))
        .hasSize(1);
    awaitStatus(customer, replies.get(0), "CONFIRMED");
    assertThat(shop.stock(product)).isEqualTo(9);
    eventually(() -> assertThat(customer.get("/api/v1/orders").json().get("items")).hasSize(1));
  }

  @Test
  void keyBelongsToOneCustomerAndOneRequest() {
    Reply first = customer.order("key", product, 1_000, 1, "CARD");
    shop.admin().call("DELETE", "/api/v1/products/" + product, "", "If-Match", "*").expect(204);

    assertThat(customer.order("key", product, 1_000, 1, "CARD").text("id"))
        .isEqualTo(first.text("id"));
    customer.order("key", product, 1_000, 2, "CARD").expect(422);
    assertThat(shop.customer().order("key", product, 1_000, 1, "CARD").expect(400).body())
        .contains("productId");
    assertThat(
            customer
                .order("k".repeat(201), product, 1_000, 0, "CARD")
                .json()
                .findValuesAsString("field"))
        .containsExactlyInAnyOrder("Idempotency-Key", "quantity");
    assertThat(customer.call("POST", "/api/v1/orders", "{}").expect(400).body())
        .contains("Idempotency-Key");
  }

  @Test
  void priceThatTheCustomerHasNotSeenIsNotCharged() {
    assertThat(customer.order("stale", product, 999, 1, "CARD").expect(409).text("detail"))
        .contains("$10.00");

    assertThat(shop.stock(product)).isEqualTo(10);
  }

  @Test
  void orderIsLeftToTheRecoveryWhileTooManyWaitForOtherSystems() {
    Guard inline = shop.context.getBean(Guards.class).get("inline-sagas");
    CompletableFuture<Void> provider = new CompletableFuture<>();
    IntStream.range(0, 16).forEach(i -> inline.callAsync(() -> provider));
    try {
      assertThatThrownBy(() -> inline.run(() -> {})).isInstanceOf(CallRejectedException.class);

      awaitStatus(
          customer, customer.order("busy", product, 1_000, 1, "CARD").expect(201), "CONFIRMED");
    } finally {
      provider.complete(null);
    }
  }

  @Test
  void declinedPaymentReturnsTheStock() {
    Reply placed = customer.order("declined", product, 1_000, 4, "DECLINED_CARD");

    assertThat(awaitStatus(customer, placed, "CANCELLED").text("reason"))
        .isEqualTo("payment declined");
    eventually(() -> assertThat(shop.stock(product)).isEqualTo(10));
    assertThat(awaitStatus(customer, placed, "CANCELLED").text("refundedCents")).isEqualTo("0");
    assertThat(shop.standIns.charges())
        .containsEntry(placed.text("id"), new StandIns.Charge(4_000, "DECLINED"));
  }

  @Test
  void orderBeyondTheStockIsCancelledWithoutACharge() {
    Reply placed = customer.order("many", product, 1_000, 11, "CARD");

    assertThat(awaitStatus(customer, placed, "CANCELLED").text("reason"))
        .isEqualTo("fewer than 11 in stock");
    assertThat(shop.standIns.charges()).doesNotContainKey(placed.text("id"));
    assertThat(shop.stock(product)).isEqualTo(10);
  }

  @Test
  void transferIsConfirmedByTheWebhook() {
    Reply unpaid =
        awaitStatus(
            customer, customer.order("later", product, 1_000, 1, "TRANSFER"), "AWAITING_PAYMENT");
    String id = unpaid.text("id");
    customer
        .send(shop.standIns.webhook(id, Instant.now().minus(Duration.ofMinutes(6))).to(shop.url))
        .expect(401);
    assertThat(customer.get(unpaid.text("paymentUrl")).body()).contains("$10.00");

    customer.post(unpaid.text("paymentUrl"), Map.of()).expect(200);

    awaitStatus(customer, unpaid, "CONFIRMED");
    customer.call("POST", "/api/v1/orders/" + id + "/cancellation", "").expect(409);
  }

  @Test
  void cancelledOrderReturnsItsStockAndCannotBePaid() {
    Reply unpaid =
        awaitStatus(
            customer, customer.order("later", product, 1_000, 2, "TRANSFER"), "AWAITING_PAYMENT");

    customer.call("POST", "/api/v1/orders/" + unpaid.text("id") + "/cancellation", "").expect(200);

    eventually(() -> assertThat(shop.stock(product)).isEqualTo(10));
    assertThat(customer.post(unpaid.text("paymentUrl"), Map.of()).body()).contains("refunded");
    assertThat(awaitStatus(customer, unpaid, "CANCELLED").text("refundedCents")).isEqualTo("0");
  }

  @Test
  void orderThatIsChargedAfterItsCancellationShowsItsRefund() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());
    String order;
    shop.standIns.setChargesFail(true);
    try {
      order = checkOut(browser, "1000", "2", "CARD").redirect();
      browser.submit(order, order + "/cancellation", Map.of()).expect(302);
      assertThat(browser.get(order).body()).doesNotContain("Refunded");
    } finally {
      shop.standIns.setChargesFail(false);
    }

    eventually(() ->
        assertThat(browser.get(order).body()).contains("Refunded to you</span><strong>$20.00"));
  }

  @Test
  void checkoutShowsItsErrorsOnTheFormAndKeepsTheChoices() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());

    assertThat(checkOut(browser, "999", "2", "TRANSFER").expect(409).body())
        .contains(
            "The price is $10.00 now", "value=\"1000\"", "value=\"2\"", "\"TRANSFER\" checked");
    for (String quantity : List.of("101", "many", "")) {
      assertThat(checkOut(browser, "1000", quantity, "CARD").expect(400).body())
          .contains(
              "from 1 to 100", "name=\"quantity\" value=\"" + quantity + "\"", "\"CARD\" checked");
    }
    assertThat(shop.stock(product)).isEqualTo(10);
  }

  @Test
  void readModelListsTheCustomersOrdersNewestFirst() {
    String older = customer.order("1", product, 1_000, 1, "CARD").text("id");
    String newer = customer.order("2", product, 1_000, 1, "DECLINED_CARD").text("id");

    eventually(() ->
        assertThat(ids(customer.get("/api/v1/orders?status=CANCELLED"))).containsExactly(newer));
    Reply first = customer.get("/api/v1/orders?limit=1");
    assertThat(ids(first)).containsExactly(newer);
    assertThat(ids(customer.get("/api/v1/orders?limit=1&cursor=" + first.text("next"))))
        .containsExactly(older);
    assertThat(ids(shop.customer().get("/api/v1/orders"))).isEmpty();
    assertThat(customer.get("/api/v1/orders?status=LOST").expect(400).body())
        .contains("\"status\",");
  }

  @Test
  void customerBuysAndCancelsThroughThePages() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());
    Map<String, String> form = form("1000", "2", "TRANSFER");

    String order =
        browser.submit("/checkout/" + product, "/checkout", form).expect(302).header("Location");

    eventually(() ->
        assertThat(browser.get(order).body())
            .contains("2 × Brick", "$20.00", "Pay now", "Pay by "));
    Map<String, String> changed = new HashMap<>(form);
    changed.put("quantity", "3");
    assertThat(browser.submit(order, "/checkout", changed).expect(422).body())
        .contains("already placed", "Place order")
        .doesNotContain(form.get("key"));
    browser.submit(order, order + "/cancellation", Map.of()).expect(302);
    eventually(() -> assertThat(browser.get("/orders").body()).contains("cancelled"));
  }

  @Test
  void formSaysThatTooFewAreInStockAndPlacesNoOrder() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());

    assertThat(checkOut(browser, "1000", "11", "CARD").expect(409).body())
        .contains("only 10 in stock", "Place order");

    Map<String, String> all = form("1000", "10", "CARD");
    String order = browser.submit("/checkout/" + product, "/checkout", all).redirect();
    assertThat(browser.submit("/checkout/" + product, "/checkout", all).redirect())
        .isEqualTo(order);
    eventually(() -> assertThat(browser.get("/orders").body()).containsOnlyOnce("Brick"));
  }

  @Test
  void orderThatWasNeverChargedPromisesNoRefund() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());

    String order = checkOut(browser, "1000", "1", "DECLINED_CARD").redirect();

    eventually(() ->
        assertThat(browser.get(order).body())
            .contains("payment declined")
            .doesNotContain("refund", "charged", "unfinished-order"));
  }

  private Reply checkOut(Visitor browser, String priceCents, String quantity, String method) {
    return browser.submit("/checkout/" + product, "/checkout", form(priceCents, quantity, method));
  }

  private Map<String, String> form(String priceCents, String quantity, String method) {
    return Map.of(
        "key",
        UUID.randomUUID().toString(),
        "productId",
        "" + product,
        "priceCents",
        priceCents,
        "quantity",
        quantity,
        "paymentMethod",
        method);
  }

  private static List<String> ids(Reply page) {
    return page.expect(200).json().findValuesAsString("id");
  }
}
