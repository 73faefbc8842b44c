package io.ashlar.examples.shop.launch;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Customers who browse and order. They arrive at a fixed rate, however slow the shop is. Of ten
 * orders, one has a declined card and one is a transfer that its customer abandons. Thread-safe.
 */
final class Traffic implements AutoCloseable {
  static final int STOCK = 1_000_000;

  /** Enough customers that none of them reaches its rate limit. */
  private static final int CUSTOMERS = 500;

  private static final Duration TOKEN_RENEWAL_PERIOD = Duration.ofMinutes(30);

  private final Deployment shop;
  private final HttpClient client;
  private final TestTokens signer;
  final long product;
  private final Map<Long, String> tokens = new ConcurrentHashMap<>();
  private final AtomicLong visits = new AtomicLong();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private @Nullable Future<?> arrivals;

  /** Adds a product for these customers to the catalog. */
  Traffic(Deployment shop) throws IOException {
    this.shop = shop;
    client = shop.client();
    signer = shop.tokens();
    Map<String, Object> brick =
        Map.of(
            "name",
            "Brick",
            "description",
            "For generated orders",
            "category",
            "bricks",
            "priceCents",
            1_000,
            "stock",
            STOCK);
    HttpResponse<String> created =
        post("/api/v1/products", signer.admin(), "product", brick).join();
    if (created.statusCode() != 201) {
      throw new IOException("cannot add a product: " + created.body());
    }
    product = JsonMapper.shared().readTree(created.body()).get("id").asLong();
    long renewalSeconds = TOKEN_RENEWAL_PERIOD.toSeconds();
    Future<?> _ =
        timer.scheduleAtFixedRate(tokens::clear, renewalSeconds, renewalSeconds, TimeUnit.SECONDS);
  }

  /** Sets the number of customers per second; 0 stops them. */
  synchronized void setRate(int perSecond) {
    if (perSecond < 0 || perSecond > 50) {
      throw new IllegalArgumentException("the rate must be from 0 to 50; use wrk for more");
    }
    if (arrivals != null) {
      arrivals.cancel(false);
    }
    arrivals =
        perSecond == 0
            ? null
            : timer.scheduleAtFixedRate(
                this::visit, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
  }

  synchronized boolean isRunning() {
    return arrivals != null;
  }

  private void visit() {
    long number = visits.incrementAndGet();
    for (String page : new String[] {"/products/" + product, "/api/v1/products?category=bricks"}) {
      CompletableFuture<?> _ =
          client.sendAsync(request(page).build(), HttpResponse.BodyHandlers.discarding());
    }
    String method = number % 10 == 0 ? "DECLINED_CARD" : number % 10 == 5 ? "TRANSFER" : "CARD";
    CompletableFuture<HttpResponse<String>> placed = order(number, method);
    if (method.equals("TRANSFER")) {
      CompletableFuture<?> _ =
          placed.thenCompose(response ->
              post(
                  response.headers().firstValue("Location").orElseThrow() + "/cancellation",
                  token(number),
                  "cancellation",
                  Map.of()));
    }
  }

  /** Places the order of a customer. Another call with the same number is a retry of that order. */
  CompletableFuture<HttpResponse<String>> order(long customer, String method) {
    return post(
        "/api/v1/orders",
        token(customer),
        product + "-" + customer,
        Map.of(
            "productId",
            product,
            "priceCents",
            1_000,
            "quantity",
            1 + customer % 3,
            "paymentMethod",
            method));
  }

  private String token(long customer) {
    return tokens.computeIfAbsent(
        customer % CUSTOMERS, number -> signer.customer("visitor" + number + "@shop.example"));
  }

  private CompletableFuture<HttpResponse<String>> post(
      String path, String token, String key, Object body) {
    HttpRequest request =
        request(path)
            .headers(
                "Authorization",
                "Bearer " + token,
                "Content-Type",
                "application/json",
                "Idempotency-Key",
                key)
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    return client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(shop.url().resolve(path)).timeout(Duration.ofMinutes(1));
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
