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
      browser.click("[href=\"/register\"]");
      look(browser, "register", "Password");
      browser.type("name", "Bea");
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
      browser.evaluate("document.querySelector('[name=quantity]').value = ''");
      browser.type("quantity", "3");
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
    }
  }

  @Test
  void checkoutShowsTheTotalBeforeTheCharge(RunningShop shop, @TempDir Path profile)
      throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      browser.open(shop.url.resolve("/checkout/2"), "Create an account");
      browser.type("username", shop.visitor().register(Map.of()));
      browser.type("password", Visitor.PASSWORD);
      browser.click("main button");
      browser.awaitText("Place order");

      browser.evaluate("document.querySelector('[name=quantity]').value = ''");
      browser.type("quantity", "3");

      assertThat(browser.evaluate("document.body.innerText")).contains("$597.00");
    }
  }

  private static void buyInTheSaleAndCancel(Chromium browser, RunningShop shop) throws IOException {
    browser.open(shop.url.resolve("/checkout/sales/phones"), "Place order");
    browser.click("[value=TRANSFER]");
    browser.doubleClick("main button");
    browser.awaitText("Pay now");
    assertThat(browser.evaluate("document.body.innerText")).doesNotContain("already placed");
    browser.doubleClick("main button");
    look(browser, "cancelled", "cancelled by the customer");
  }

  private static void look(Chromium browser, String page, String text) throws IOException {
    browser.awaitText(text);
    browser.inspect(page);
  }
}
