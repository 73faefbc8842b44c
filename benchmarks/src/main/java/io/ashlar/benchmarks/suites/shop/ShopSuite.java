package io.ashlar.benchmarks.suites.shop;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.suites.shop.WarmCase.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The example shop under an open-loop load, as {@code examples/shop/start} runs it. */
public final class ShopSuite {
  private static final String NAME = "shop";
  private static final int BUYERS = 10_000;
  private static final int PHONES = 100;
  private static final int CUSTOMERS = 200;

  /** The shop of the current case. Confined to the thread of the engine. */
  private @Nullable ShopProcess running;

  private ShopSuite() {}

  /** {@return the suite} */
  public static Suite suite() {
    ShopSuite suite = new ShopSuite();
    Metric rate = Metric.higherIsBetter("rate", "requests/s");
    Metric p50 = Metric.lowerIsBetter("p50", "ms");
    Metric p99 = Metric.lowerIsBetter("p99", "ms");
    List<Metric> ofOrders = List.of(rate, p50, p99, Metric.lowerIsBetter("memory", "MiB"));
    List<Case> cases =
        List.of(
            onLinux(
                "pages",
                "product pages at a p99 of 50 ms",
                List.of(rate),
                session -> pages(suite.restart(session, false, 0))),
            onLinux(
                "sale",
                "100 phones for 10,000 buyers",
                List.of(rate, p99),
                session -> sale(suite.restart(session, false, BUYERS))),
            onLinux(
                "orders",
                "confirmed orders, one process",
                ofOrders,
                session -> orders(suite.restart(session, false, CUSTOMERS))),
            onLinux(
                "orders-split",
                "confirmed orders, microservices",
                ofOrders,
                session -> orders(suite.restart(session, true, CUSTOMERS))));
    return new Suite(NAME, "the example shop on Spring Boot", cases, "pages", Set.of());
  }

  private static Case onLinux(
      String name, String title, List<Metric> metrics, WarmCase.Setup setup) {
    return new WarmCase(NAME, name, title, metrics, setup) {
      @Override
      public Optional<String> missing() {
        return Files.exists(Path.of("/proc/self/smaps_rollup"))
            ? Optional.empty()
            : Optional.of("it needs Linux");
      }
    };
  }

  private ShopProcess restart(Session session, boolean isSplit, int customers)
      throws IOException, InterruptedException {
    if (running != null) {
      running.close();
    }
    running = new ShopProcess(session, isSplit, customers);
    return running;
  }

  private static Workload pages(ShopProcess shop) throws IOException, InterruptedException {
    IntFunction<String> page = i -> Lines.request("GET", "/products/" + (1 + i % 8), "", "");
    Ladder ladder =
        new Ladder(
            2_000,
            50,
            rate ->
                shop.lines()
                    .run(
                        32,
                        rate,
                        (int) (2 * rate),
                        page,
                        reply -> reply.status() == 200 && reply.body().contains("</html>")));
    ladder.warmUp(Duration.ofSeconds(40));
    return () -> Map.of("rate", ladder.climb());
  }

  private static Workload sale(ShopProcess shop) throws IOException, InterruptedException {
    long phone = shop.createProduct();
    Ladder.Step sale =
        rate -> {
          String path = "/api/v1/sales/" + UUID.randomUUID();
          String terms =
              "{\"productId\":%s,\"units\":%s,\"priceCents\":9900,\"payWithinSeconds\":600}"
                  .formatted(phone, PHONES);
          shop.administer("PUT", path, terms);
          AtomicInteger sold = new AtomicInteger();
          Lines.Result result =
              shop.lines()
                  .run(
                      64,
                      rate,
                      BUYERS,
                      i ->
                          Lines.request(
                              "POST",
                              path + "/orders",
                              shop.credentials(i),
                              "{\"paymentMethod\":\"CARD\"}"),
                      reply ->
                          reply.status() == 409
                              || (reply.status() == 201 && sold.incrementAndGet() > 0));
          if (sold.get() > PHONES || (sold.get() < PHONES && result.failed() == 0)) {
            throw new MeasurementException(sold + " of " + PHONES + " phones were sold");
          }
          return result;
        };
    Ladder ladder = new Ladder(2_000, 200, sale);
    ladder.warmUp(Duration.ofSeconds(50));
    return () -> Map.of("p99", sale.run(2_000).millis(99), "rate", ladder.climb());
  }

  private static Workload orders(ShopProcess shop) throws IOException, InterruptedException {
    long[] products = new long[10];
    for (int i = 0; i < products.length; i++) {
      products[i] = shop.createProduct();
    }
    IntFunction<String> order =
        i ->
            Lines.request(
                "POST",
                "/api/v1/orders",
                shop.credentials(i % CUSTOMERS) + "Idempotency-Key: " + UUID.randomUUID() + "\r\n",
                "{\"productId\":%s,\"priceCents\":100,\"quantity\":1,\"paymentMethod\":\"CARD\"}"
                    .formatted(products[i % products.length]));
    Ladder.Step orders =
        rate ->
            shop.lines()
                .run(
                    16,
                    rate,
                    (int) (3 * rate),
                    order,
                    reply -> reply.status() == 201 && reply.body().contains("CONFIRMED"));
    Ladder ladder = new Ladder(20, 500, orders);
    ladder.warmUp(Duration.ofSeconds(60));
    return () -> {
      double highest = ladder.climb();
      orders.run(5); // Lets the backlog of the last step drain.
      Lines.Result light = orders.run(10);
      return Map.of(
          "rate",
          highest,
          "p50",
          light.millis(50),
          "p99",
          light.millis(99),
          "memory",
          shop.mebibytes());
    };
  }
}
