package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.shop.attack.Visitor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A purchase in a real browser, with a double click on every form. It leaves pictures of the pages
 * in {@code target/screenshots}.
 */
@Tag("long")
@ExtendWith(RunningShop.Shared.class)
class BrowserTest {
  @Test
  void customerLogsInAndBuys(RunningShop shop, @TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      browser.open(shop.url.resolve("/sales/phones"), "Log in");
      look(browser, "sale", "of 100 left");
      browser.click(".brand");
      look(browser, "home", "Marble Camera");
      browser.open(shop.url.resolve("/?q=headphones+"), "Products");
      browser.await("document.querySelectorAll('.tile').length > 0");
      browser.open(shop.url, "Marble Camera");
      browser.click("[href=\"/products/2\"]");
      look(browser, "product", "in stock");
      browser.click("#buy");
      look(browser, "login", "Create an account");
      browser.click("[href^=\"/register\"]");
      look(browser, "register", "Password");
      browser.type("name", "Bea" + "w".repeat(60));
      browser.type("email", "bea@clicks.example");
      browser.type("password", "click click");
      browser.doubleClick("main button");
      browser.awaitText("Your account is ready");
      browser.type("username", "bea@clicks.example");
      browser.type("password", "a typo");
      browser.doubleClick("main button");
      browser.awaitText("is wrong");
      browser.type("password", "click click"); // The form has kept the email.
      browser.doubleClick("main button");
      look(browser, "checkout", "Place order");
      chooseThree(browser);
      browser.awaitText("$597.00");
      browser.click("[value=TRANSFER]");
      browser.doubleClick("main button");
      look(browser, "unpaid", "Pay now");
      browser.click("#pay");
      look(browser, "payment", "Transfer $597.00");
      browser.doubleClick("button");
      browser.awaitText("Payment paid");
      browser.click("a");
      look(browser, "order", "Confirmed");
      browser.click("[href=\"/orders\"]");
      look(browser, "orders", "Your orders");
      buyInTheSaleAndCancel(browser, shop);
      browser.open(shop.url.resolve("/preferences"), "bea@clicks.example");
      browser.doubleClick("main button");
      look(browser, "preferences", "Saved.");
      browser.open(shop.url.resolve("/checkout/999999"), "There is no such product.");
      browser.inspect("error");
      browser.open(shop.url.resolve("/account"), "Hello, Bea");
      browser.inspect("account");
      browser.doubleClick("main button");
      browser.awaitText("You are logged out.");

      browser.click("[href=\"/swagger-ui.html\"]");
      browser.awaitText("/api/v1/sales/{id}/orders");
      browser.open(shop.standIns.url(), "bea@clicks.example");
      browser.inspect("mails");
    }
  }

  @Test
  void checkoutShowsTheTotalBeforeTheCharge(RunningShop shop, @TempDir Path profile)
      throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      openCheckout(browser, shop);

      chooseThree(browser);

      assertThat(browser.evaluate("document.body.innerText")).contains("$597.00");
    }
  }

  @Test
  void changedPriceAppearsOnTheCheckoutWithItsTotal(RunningShop shop, @TempDir Path profile)
      throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      openCheckout(browser, shop);
      browser.evaluate("document.querySelector('[name=priceCents]').value = 100");
      chooseThree(browser);

      browser.click("main button");

      browser.awaitText("The price is $199.00 now");
      assertThat(browser.evaluate("total.innerText")).contains("$597.00");
      assertThat(browser.evaluate("document.activeElement.innerText")).isEqualTo("Place order");
    }
  }

  @Test
  void rateLimitAndOutageAppearOnTheCheckoutWhichKeepsItsValues(@TempDir Path profile)
      throws IOException {
    Chromium.assumeInstalled();
    Map<String, String> oneOrderADay =
        Map.of(
            "ashlar.guards.orders.rate-limit.permits", "1",
            "ashlar.guards.orders.rate-limit.period", "1d",
            "ashlar.guards.orders.rate-limit.burst", "1",
            "spring.data.redis.timeout", "10s");
    String values = "new URLSearchParams(new FormData(document.forms[0])).toString()";
    try (RunningShop shop = new RunningShop(ShopApplication.class, oneOrderADay);
        Chromium browser = new Chromium(profile)) {
      openCheckout(browser, shop);
      browser.click("main button");
      browser.awaitText("Your order");
      browser.open(shop.url.resolve("/checkout/2"), "Place order");
      chooseThree(browser);
      String chosen = browser.evaluate(values);

      browser.click("main button");
      browser.awaitText("Too many requests");
      assertThat(browser.evaluate(values)).isEqualTo(chosen).contains("key=", "quantity=3");
      browser.inspect("limited");

      shop.redis.kill();
      browser.click("main button");
      browser.awaitText("A part of the shop is unavailable");
      assertThat(browser.evaluate(values)).isEqualTo(chosen);
      shop.redis.restart();
    }
  }

  @Test
  void lateRefundAppearsWithoutAReload(RunningShop shop, @TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      openCheckout(browser, shop);
      browser.click("[value=TRANSFER]");
      browser.click("main button");
      browser.awaitText("Pay now");
      String payment = browser.evaluate("pay.href");

      shop.standIns.setChargesFail(true);
      try {
        browser.click("main button");
        look(browser, "refunding", "checking whether you were charged");
        shop.visitor().post(payment, Map.of()); // The transfer was on its way already.
      } finally {
        shop.standIns.setChargesFail(false);
      }

      browser.awaitText("Refunded to you");
    }
  }

  @Test
  void logoutReachesAnotherTab(RunningShop shop, @TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      openCheckout(browser, shop);
      browser.open(shop.url, "@shop.example");
      browser.evaluate("void (window.other = open('/account'))");
      browser.await(
          "other.location.pathname == '/account' && other.document.readyState == 'complete'");

      browser.evaluate("other.document.querySelector('main button').click()");

      browser.await("document.querySelector('#account').innerText == 'Log in'");
    }
  }

  /** Logs a new customer in, and leaves the browser at the checkout of a product for $199. */
  private static void openCheckout(Chromium browser, RunningShop shop) {
    browser.open(shop.url.resolve("/checkout/2"), "Create an account");
    browser.type("username", shop.visitor().register(Map.of()));
    browser.type("password", Visitor.PASSWORD);
    browser.click("main button");
    browser.awaitText("Place order");
  }

  private static void chooseThree(Chromium browser) {
    browser.evaluate("document.querySelector('[name=quantity]').value = ''");
    browser.type("quantity", "3");
  }

  private static void buyInTheSaleAndCancel(Chromium browser, RunningShop shop) throws IOException {
    browser.open(shop.url.resolve("/checkout/sales/phones"), "Place order");
    browser.click("[value=TRANSFER]");
    browser.doubleClick("main button");
    browser.awaitText("Pay now");
    assertThat(browser.evaluate("document.body.innerText")).doesNotContain("already placed");
    browser.doubleClick("main button");
    look(browser, "cancelled", "cancelled by the customer");
    browser.await(
        "document.readyState == 'complete' && !document.querySelector('meta[name=unfinished-order]')");
    assertThat(browser.evaluate("document.body.innerText")).doesNotContain("refund", "charged");
  }

  private static void look(Chromium browser, String page, String text) throws IOException {
    browser.awaitText(text);
    browser.inspect(page);
  }
}
