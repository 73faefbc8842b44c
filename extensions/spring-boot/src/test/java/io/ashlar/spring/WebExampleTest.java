package io.ashlar.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/**
 * A web application with YAML and the annotations of {@link Catalog}, in front of two servers.
 * Begin reading here.
 */
class WebExampleTest {
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableCaching
  static class Application {}

  @RestController
  record Shop(Catalog catalog) {
    @GetMapping("/search/{user}")
    String search(@PathVariable String user) {
      return catalog.search(user);
    }

    @GetMapping("/fail/{how}")
    String fail(@PathVariable String how) {
      throw switch (how) {
        case "full" -> new RuntimeException(new CallRejectedException("a", "full", 0));
        case "never" -> new CallRejectedException("a", "closed", Long.MAX_VALUE);
        case "late" -> new CallAbandonedException("late", null);
        default -> new ResponseStatusException(HttpStatus.CONFLICT);
      };
    }
  }

  private static final String YAML =
      """
      server.port: 0
      management.endpoints.web.exposure.include: health
      management.endpoint.health.show-details: always
      ashlar:
        cache.caches.prices: {maximum-size: 100, expire-after-write: 10m}
        guards:
          search.rate-limit: {permits: 1, period: 1h, per-key: true}
          prices:
            retry: {max-attempts: 2, initial-backoff: 1ms}
            breaker.minimum-calls: 100
        http.services:
          prices: {addresses: ["127.0.0.1:%d", "127.0.0.1:%d"], guard: prices}
          by_dns: {dns: "127.0.0.1:%1$d", policy: round-robin}
          down: {addresses: "127.0.0.1:1", guard: prices}
      """;

  private static final List<HttpServer> SERVERS = new ArrayList<>();

  /** The port and the header Authorization of each request. */
  private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

  private static ConfigurableApplicationContext application;

  /** Responds with the status in the path, and with the raw URI as its body. */
  private static int startServer() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          URI uri = exchange.getRequestURI();
          REQUESTS.add(
              exchange.getLocalAddress().getPort()
                  + " "
                  + exchange.getRequestHeaders().get("Authorization"));
          if (uri.getPath().matches("/\\d+") && uri.getQuery() != null) {
            exchange.getResponseHeaders().add("Retry-After", uri.getQuery());
          }
          byte[] body = uri.toString().getBytes(UTF_8);
          exchange.sendResponseHeaders(
              uri.getPath().matches("/\\d+") ? Integer.parseInt(uri.getPath().substring(1)) : 200,
              body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    SERVERS.add(server);
    return server.getAddress().getPort();
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path yaml =
        Files.writeString(
            folder.resolve("application.yaml"), YAML.formatted(startServer(), startServer()));
    application =
        new SpringApplicationBuilder(Application.class, Catalog.class, Shop.class)
            .run("--spring.config.location=" + yaml.toUri(), "--spring.main.banner-mode=off");
  }

  @AfterAll
  static void stop() {
    application.close();
    SERVERS.forEach(server -> server.stop(0));
  }

  @BeforeEach
  void forgetRequests() {
    REQUESTS.clear();
  }

  private static HttpResponse<String> get(String path) throws Exception {
    URI uri =
        URI.create(
            "http://127.0.0.1:"
                + application.getEnvironment().getProperty("local.server.port")
                + path);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static RestClient.Builder client() {
    return application.getBean(RestClient.Builder.class);
  }

  @Test
  void cachesTheResponseOfABalancedService() {
    Catalog catalog = application.getBean(Catalog.class);

    assertThat(catalog.price("green tea/100%")).isEqualTo("/green%20tea%2F100%25");
    catalog.price("green tea/100%");

    assertThat(REQUESTS).hasSize(1);
    MeterRegistry meters = application.getBean(MeterRegistry.class);
    assertThat(
            meters
                .get("cache.gets")
                .tags("cache", "prices", "result", "hit")
                .functionCounter()
                .count())
        .isOne();
    assertThat(meters.get("ashlar.loadbalancer.calls").tag("name", "prices").meters()).isNotEmpty();
  }

  @Test
  void rateLimitBecomes429WithRetryAfter() throws Exception {
    assertThat(get("/search/ada").statusCode()).isEqualTo(200);

    HttpResponse<String> rejected = get("/search/ada");

    assertThat(rejected.statusCode()).isEqualTo(429);
    assertThat(rejected.headers().firstValueAsLong("Retry-After").orElseThrow())
        .isBetween(3_000L, 3_601L);
    assertThat(
            application
                .getBean(MeterRegistry.class)
                .get("ashlar.resilience.keyedlimiter.rejected")
                .functionCounter()
                .count())
        .isOne();
  }

  @ParameterizedTest
  @CsvSource({"full, 503, 1", "never, 503,", "late, 504,", "other, 409,"})
  void otherFailuresAreMappedToStatusCodes(String how, int status, String retryAfter)
      throws Exception {
    HttpResponse<String> response = get("/fail/" + how);

    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.headers().firstValue("Retry-After").orElse(null)).isEqualTo(retryAfter);
  }

  @ParameterizedTest
  @CsvSource({
    "GET, 404, 1, 0",
    "GET, 429, 1, 0",
    "GET, 500, 1, 1",
    "GET, 505, 1, 1",
    "GET, 503, 2, 1",
    "PUT, 502?0, 2, 1",
    "GET, 503?3600, 1, 1",
    "GET, 503?tomorrow, 1, 1",
    "POST, 503, 1, 1"
  })
  void onlyServerErrorsCountAndOnlyIdempotentMethodsAreRetried(
      String method, String path, int requests, int failures) {
    CircuitBreaker breaker = application.getBean(Guards.class).breaker("prices").orElseThrow();
    long before = breaker.stats().failed();
    RestClient client =
        client()
            .requestInterceptor((request, body, next) -> {
              request.getHeaders().add("Authorization", "secret");
              return next.execute(request, body);
            })
            .build();

    String body =
        client
            .method(HttpMethod.valueOf(method))
            .uri("lb://prices/" + path)
            .exchange((request, response) -> response.bodyTo(String.class));

    assertThat(body).isEqualTo("/" + path);
    assertThat(REQUESTS)
        .hasSize(requests)
        .doesNotHaveDuplicates()
        .allMatch(r -> r.endsWith("[secret]"));
    assertThat(breaker.stats().failed() - before).isEqualTo(failures);
  }

  @Test
  void resolvesServicesByNameAndLeavesOtherRequestsAlone() {
    RestClient client = client().build();
    String direct = "http://127.0.0.1:" + SERVERS.get(0).getAddress().getPort();

    assertThat(client.get().uri("lb://by_dns/a?b=c").retrieve().body(String.class))
        .isEqualTo("/a?b=c");
    assertThat(client.get().uri(direct + "/a").retrieve().body(String.class)).isEqualTo("/a");
    assertThatThrownBy(() -> client.get().uri("lb://down/").retrieve().toBodilessEntity())
        .isInstanceOf(ResourceAccessException.class)
        .hasMessageContaining("cannot connect to 127.0.0.1:1");
    assertThatThrownBy(() -> client.get().uri("lb://other/").retrieve().toBodilessEntity())
        .hasMessageContaining("ashlar.http.services.other is not configured");
  }

  @Test
  void healthShowsAllParts() throws Exception {
    assertThat(get("/actuator/health/ashlar").body())
        .contains(
            "\"status\":\"UP\"",
            "\"circuits\":{\"prices\":\"CLOSED\"}",
            "\"caches\":{\"prices\":\"local\"}",
            "\"httpServices\"");
  }
}

@Service
class Catalog {
  private final RestClient prices;

  Catalog(RestClient.Builder builder) {
    prices = builder.baseUrl("lb://prices").build();
  }

  @Cacheable(cacheNames = "prices", sync = true)
  public String price(String item) {
    return prices.get().uri("/{item}", item).retrieve().body(String.class);
  }

  @Guarded(value = "search", key = "#user")
  public String search(String user) {
    return "tea";
  }
}
