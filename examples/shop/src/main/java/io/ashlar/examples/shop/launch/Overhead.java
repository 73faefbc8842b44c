package io.ashlar.examples.shop.launch;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.shop.observe.Http;
import io.ashlar.examples.shop.observe.Observatory;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * The command {@code overhead}: the CPU time of an order with meters, logs and a tenth of the
 * traces, compared with none of them. Two split shops take turns at the same number of orders.
 */
public final class Overhead implements AutoCloseable {
  private static final int WARM_UP_ORDERS = 600;
  private static final int WARM_UP_SCRAPES = 40;
  private static final int ORDERS = 200;
  private static final int ROUNDS = 7;
  private static final int CLIENTS = 8;

  private static final Map<String, String> UNLIMITED =
      Map.of(
          "shop.limits.address.permits", "1000000",
          "shop.limits.address.burst", "1000000",
          "shop.notifications.limit.burst", "1000000",
          "shop.timeout", "60s");

  private static final Map<String, String> NOTHING =
      Map.of(
          "management.metrics.enable.all", "false",
          "management.observations.enable.all", "false",
          "logging.level.root", "off",
          "server.tomcat.accesslog.enabled", "false");

  private final Deployment shop;
  private final Traffic traffic;
  private final boolean isScraped;
  private final AtomicLong orders = new AtomicLong();

  private Overhead(Deployment shop, boolean isScraped) throws IOException {
    this.shop = shop;
    this.isScraped = isScraped;
    traffic = new Traffic(shop);
  }

  public static void main(String[] arguments) throws IOException {
    Path data = Files.createTempDirectory("shop-overhead-");
    try (Observatory servers = new Observatory(data.resolve("observe"), FreePorts::next)) {
      servers.startCollector(System.out::println);
      try (Deployment observed = deployment(data.resolve("observed"), servers.properties());
          Deployment bare = deployment(data.resolve("bare"), NOTHING)) {
        observed.start(Deployment.Layout.SPLIT);
        bare.start(Deployment.Layout.SPLIT);
        try (Overhead with = new Overhead(observed, true);
            Overhead without = new Overhead(bare, false)) {
          compare(with, without);
        }
      }
    } finally {
      FileSystemUtils.deleteRecursively(data);
    }
  }

  private static Deployment deployment(Path data, Map<String, String> own) {
    Map<String, String> properties = new HashMap<>(UNLIMITED);
    properties.putAll(own);
    return Deployment.in(data, FreePorts.next(), properties);
  }

  private static void compare(Overhead with, Overhead without) throws IOException {
    System.out.println("warming up");
    with.millisPerOrder(WARM_UP_ORDERS);
    for (int i = 0; i < WARM_UP_SCRAPES; i++) {
      with.scrape();
    }
    without.millisPerOrder(WARM_UP_ORDERS);
    List<Double> percents = new ArrayList<>();
    System.out.println("| round | none, ms | observed, ms | more |\n|--:|--:|--:|--:|");
    for (int round = 1; round <= ROUNDS; round++) {
      boolean isFirst = round % 2 == 0;
      double first = (isFirst ? with : without).millisPerOrder(ORDERS);
      double second = (isFirst ? without : with).millisPerOrder(ORDERS);
      double observed = isFirst ? first : second;
      double bare = isFirst ? second : first;
      percents.add(100 * (observed / bare - 1));
      System.out.printf(
          Locale.ROOT,
          "| %d | %.1f | %.1f | %.1f %% |%n",
          round,
          bare,
          observed,
          percents.get(round - 1));
    }
    percents.sort(null);
    System.out.printf(
        Locale.ROOT,
        "median %.1f %%, from %.1f to %.1f %%%n",
        percents.get(ROUNDS / 2),
        percents.get(0),
        percents.get(ROUNDS - 1));
  }

  /** Places orders, waits for their mails, and scrapes each process once. */
  private double millisPerOrder(int count) throws IOException {
    Duration before = shop.cpuTime();
    long goal = orders.get() + count;
    CompletableFuture.allOf(
            Stream.generate(() -> orderUpTo(goal)).limit(CLIENTS).toArray(CompletableFuture[]::new))
        .join();
    Waits.until("the last mail is sent", () -> shop.standIns().mails().size() >= goal);
    if (isScraped) {
      scrape();
    }
    return shop.cpuTime().minus(before).toNanos() / 1e6 / count;
  }

  private void scrape() throws IOException {
    for (URI target : shop.metrics().values()) {
      Http.text(target);
    }
  }

  private CompletableFuture<?> orderUpTo(long goal) {
    long number = orders.getAndUpdate(placed -> Math.min(goal, placed + 1));
    if (number == goal) {
      return CompletableFuture.completedFuture(null);
    }
    return traffic
        .order(number, "CARD")
        .thenComposeAsync(response -> {
          if (response.statusCode() != 201) {
            throw new IllegalStateException("an order has failed: " + response.body());
          }
          return orderUpTo(goal);
        });
  }

  @Override
  public void close() {
    traffic.close();
  }
}
