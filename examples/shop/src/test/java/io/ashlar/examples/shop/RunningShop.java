package io.ashlar.examples.shop;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.launch.TestTokens;
import io.ashlar.examples.shop.standin.StandIns;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** The whole shop in this JVM, with a real PostgreSQL and Redis, and a bus in memory. */
public final class RunningShop implements AutoCloseable {
  /** No limit or time-out of production applies, unless a test is about it. */
  public static final Map<String, String> RELAXED =
      Map.of(
          "shop.timeout", "60s",
          "spring.datasource.hikari.connection-timeout", "60000",
          "shop.accounts.password-cost", "4",
          "shop.limits.address.permits", "1000000",
          "shop.limits.address.burst", "1000000",
          "shop.limits.concurrent-requests", "1000");

  final String database = PostgresServer.shared().createDatabase();
  final RedisServer redis = RedisServer.startOrSkip();
  final URI url = URI.create("http://localhost:" + FreePorts.next());
  final Path data = Files.createTempDirectory("shop-");
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  final StandIns standIns = new StandIns(0, data, url, client);
  final ConfigurableApplicationContext context;
  final TestTokens tokens;
  private final ApiContract contract;

  /** Gives all tests of the JVM the same shop. Each test has its own customers and products. */
  static final class Shared implements BeforeAllCallback, ParameterResolver {
    /** Skips the tests here, because JUnit reports an abort in a resolver as an error. */
    @Override
    public void beforeAll(ExtensionContext test) {
      RedisServer.missing().ifPresent(Assumptions::abort);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
      return parameter.getParameter().getType() == RunningShop.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
      return test.getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .getOrComputeIfAbsent(RunningShop.class, key -> start());
    }

    private static RunningShop start() {
      try {
        return new RunningShop(
            ShopApplication.class,
            Map.of(
                "shop.orders.payment-check", "1d", // Only a wake-up continues a waiting saga.
                "shop.orders.sale-hold", "1s",
                "shop.notifications.remind-after", "1ms",
                "shop.notifications.limit.permits", "1",
                "shop.notifications.limit.period", "1d",
                "shop.notifications.limit.burst", "3",
                "server.tomcat.accesslog.buffered", "false",
                "server.tomcat.accesslog.rotate", "false"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Starts the application, which may come from a class loader with a mutant. */
  public RunningShop(Class<?> application, Map<String, String> overrides) throws IOException {
    Map<String, String> properties = new HashMap<>(RELAXED);
    properties.putAll(standIns.properties());
    properties.put("server.port", Integer.toString(url.getPort()));
    properties.put("server.shutdown", "immediate");
    properties.put("shop.data", data.toString());
    properties.put("spring.datasource.url", database);
    properties.put("spring.data.redis.url", redis.uri());
    properties.put("logging.level.io.ashlar.messaging.task", "error"); // Redis has no persistence.
    properties.putAll(overrides);
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(application.getClassLoader());
    try {
      context =
          new SpringApplicationBuilder(application)
              .profiles("all", "demo")
              .initializers(app -> app.getBeanFactory().registerSingleton("bus", new MemoryBus()))
              .registerShutdownHook(false)
              .run(
                  properties.entrySet().stream()
                      .map(property -> "--" + property)
                      .toArray(String[]::new));
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
    tokens = new TestTokens(url, database);
    contract = new ApiContract(new Visitor(url, client, reply -> {}), "/openapi");
  }

  /**
   * Returns an anonymous client. Each response of the API is checked against the OpenAPI document.
   */
  public Visitor visitor() {
    return new Visitor(url, client, contract::check);
  }

  public StandIns standIns() {
    return standIns;
  }

  public Visitor customer() {
    return visitor().withToken(tokens.customer(UUID.randomUUID() + "@shop.example"));
  }

  Visitor admin() {
    return visitor().withToken(tokens.admin());
  }

  static Map<String, Object> product(String name, String category, int priceCents, int stock) {
    return Map.of(
        "name",
        name,
        "description",
        "",
        "category",
        category,
        "priceCents",
        priceCents,
        "stock",
        stock);
  }

  /** Returns the id of a new product that costs $10. */
  long newProduct(int stock) {
    return admin()
        .call("POST", "/api/v1/products", product("Brick", "bricks", 1_000, stock))
        .expect(201)
        .json()
        .get("id")
        .asLong();
  }

  int stock(long product) {
    return visitor().get("/api/v1/products/" + product).json().get("stock").asInt();
  }

  /** Returns an order once it has a status. */
  static Reply awaitStatus(Visitor customer, Reply placed, String status) {
    String path = "/api/v1/orders/" + placed.text("id");
    eventually(() -> assertThat(customer.get(path).text("status")).isEqualTo(status));
    return customer.get(path);
  }

  /** Runs a task for each number below a count, with up to 64 threads. */
  static <T> List<T> concurrently(int count, IntFunction<T> task) {
    ExecutorService threads = Executors.newFixedThreadPool(64);
    try {
      CompletableFuture<Void> start = new CompletableFuture<>();
      List<CompletableFuture<T>> results =
          IntStream.range(0, count)
              .mapToObj(i ->
                  CompletableFuture.supplyAsync(
                      () -> {
                        start.join();
                        return task.apply(i);
                      },
                      threads))
              .toList();
      start.complete(null);
      return results.stream().map(CompletableFuture::join).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  @Override
  public void close() throws IOException {
    context.close();
    standIns.close();
    redis.close();
    FileSystemUtils.deleteRecursively(data);
  }
}
