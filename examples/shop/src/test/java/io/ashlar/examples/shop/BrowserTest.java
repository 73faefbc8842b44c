package io.ashlar.examples.shop;

import io.ashlar.conventions.Chromium;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A purchase in a real browser. It leaves pictures of the pages in {@code target/screenshots}. */
@Tag("soak")
@ExtendWith(RunningShop.Shared.class)
class BrowserTest {
  @Test
  void customerLogsInAndBuys(RunningShop shop, @TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      browser.open(shop.url.resolve("/sales/phones"), "Log in");
      look(browser, "sale", "of 100 left");
      browser.click(".brand");
      look(browser, "home", "Marble Camera");
      browser.click("[href=\"/products/2\"]");
      look(browser, "product", "in stock");
      browser.click("#buy");
      look(browser, "login", "Create an account");
      browser.type("username", "ann@shop.example");
      browser.type("password", "ann-password");
      browser.click("main button");
      look(browser, "checkout", "Place order");
      browser.click("[value=TRANSFER]");
      browser.click("main button");
      look(browser, "unpaid", "Pay now");
      browser.click("#pay");
      look(browser, "payment", "Transfer $199.00");
      browser.click("button");
      browser.awaitText("Payment paid");
      browser.click("a");
      look(browser, "order", "Confirmed");
      browser.click("[href=\"/orders\"]");
      look(browser, "orders", "Your orders");
      browser.open(shop.url, "ann@shop.example");

      browser.click("[href=\"/swagger-ui.html\"]");
      browser.awaitText("/api/v1/sales/{id}/orders");
    }
  }

  private static void look(Chromium browser, String page, String text) throws IOException {
    browser.awaitText(text);
    browser.inspect(page);
  }
}
