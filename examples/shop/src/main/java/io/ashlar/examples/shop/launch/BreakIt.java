package io.ashlar.examples.shop.launch;

import io.ashlar.examples.launcher.Load;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.shop.standin.StandIns;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Kills processes in turn while customers order, and then checks every order that was accepted. */
public final class BreakIt {
  private static final int ORDERS_PER_PHASE = 15;

  private final Deployment shop;
  private final Traffic customers;
  private final Map<String, Integer> quantities = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final LongAdder failedRequests = new LongAdder();

  private BreakIt(Deployment shop, Traffic customers) {
    this.shop = shop;
    this.customers = customers;
  }

  /** Returns a report, or throws if an order is lost or duplicated. */
  public static String run(Deployment shop, List<String> victims, Consumer<String> progress)
      throws IOException {
    shop.launcher().requireAlive(shop.launcher().names());
    try (Traffic customers = new Traffic(shop)) {
      BreakIt run = new BreakIt(shop, customers);
      try (Load load = new Load(2, Duration.ofMillis(500), run::order)) {
        for (String victim : victims) {
          load.awaitSteps(ORDERS_PER_PHASE);
          progress.accept(run.killAndRestart(victim));
        }
      }
      Waits.retry("each order is complete", run::audit);
      return "%,d orders were accepted; each is confirmed, charged and mailed once"
          .formatted(run.quantities.size());
    }
  }

  /**
   * Kills and restarts a process. If the service has a second instance, the victim stays down until
   * new orders have been completed without it, including their confirmation mails.
   */
  private String killAndRestart(String victim) {
    long failedBefore = failedRequests.sum();
    shop.launcher().kill(victim);
    Set<String> earlier = Set.copyOf(quantities.keySet());
    LongSupplier completed = () -> mailed().stream().filter(id -> !earlier.contains(id)).count();
    if (victim.matches(".*-[12]")) {
      Waits.until(
          "orders complete without " + victim, () -> completed.getAsLong() >= ORDERS_PER_PHASE);
    }
    long withoutIt = completed.getAsLong();
    shop.launcher().restart(victim);
    return "kill -9 %s: %d orders were completed without it; failed requests: %d"
        .formatted(victim, withoutIt, failedRequests.sum() - failedBefore);
  }

  /** Retries with the same idempotency key until the order is accepted, as a client should. */
  private void order() {
    long number = numbers.incrementAndGet();
    AtomicLong attempts = new AtomicLong();
    Waits.retry(
        "order " + number + " is accepted",
        () -> {
          attempts.incrementAndGet();
          HttpResponse<String> response = customers.order(number, "CARD").join();
          if (response.statusCode() != 201) {
            throw new IOException(response.statusCode() + " " + response.body());
          }
          JsonNode order = JsonMapper.shared().readTree(response.body());
          quantities.put(order.path("id").asString(), order.path("quantity").asInt());
        });
    failedRequests.add(attempts.get() - 1);
  }

  private List<String> mailed() {
    Map<String, StandIns.Mail> mails = shop.standIns().mails();
    return quantities.keySet().stream().filter(id -> mails.containsKey(id + ":CONFIRMED")).toList();
  }

  private void audit() {
    Set<String> complete = new HashSet<>(mailed());
    complete.retainAll(
        Deployment.sql(shop.jdbcUrl("orders"))
            .sql("SELECT id FROM order_summary WHERE status = 'CONFIRMED'")
            .query(String.class)
            .set());
    Map<String, StandIns.Charge> charges = shop.standIns().charges();
    quantities.forEach((id, quantity) -> {
      if (!complete.contains(id)
          || !new StandIns.Charge(1_000L * quantity, "PAID").equals(charges.get(id))) {
        throw new IllegalStateException("order " + id + " lacks its confirmation, charge or mail");
      }
    });
    // A duplicate would have an id that no customer knows, but it would take stock.
    long ordered = quantities.values().stream().mapToLong(Integer::longValue).sum();
    long taken =
        Traffic.STOCK
            - Deployment.sql(shop.jdbcUrl("catalog"))
                .sql("SELECT stock FROM product WHERE id = ?")
                .param(customers.product)
                .query(Long.class)
                .single();
    if (taken != ordered) {
      throw new IllegalStateException(
          ordered + " units were ordered, but " + taken + " left the stock");
    }
  }
}
