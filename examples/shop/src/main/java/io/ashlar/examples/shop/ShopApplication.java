package io.ashlar.examples.shop;

import io.ashlar.examples.shop.accounts.AccountsPart;
import io.ashlar.examples.shop.catalog.CatalogPart;
import io.ashlar.examples.shop.notifications.NotificationsPart;
import io.ashlar.examples.shop.orders.OrdersPart;
import io.ashlar.examples.shop.payments.PaymentsPart;
import io.ashlar.examples.shop.platform.Problems;
import io.ashlar.examples.shop.telemetry.Telemetry;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * The shop. Each part is a Spring profile: {@code all} runs every part in one process, and {@code
 * split,orders} runs one of them as a service.
 */
@SpringBootApplication(scanBasePackageClasses = Problems.class, proxyBeanMethods = false)
@EnableCaching
@EnableScheduling
@Import({
  AccountsPart.class,
  CatalogPart.class,
  NotificationsPart.class,
  OrdersPart.class,
  PaymentsPart.class,
  Telemetry.class
})
public class ShopApplication {
  public static void main(String[] arguments) {
    SpringApplication.run(ShopApplication.class, arguments);
  }
}
