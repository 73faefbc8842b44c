package io.ashlar.loadbalancer.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Balances, retries and guards the calls of the JDK's HTTP client. */
class HttpClientExampleTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final Guard guard = newGuard();
  private final List<HttpServer> servers = new ArrayList<>();
  private final Semaphore hangingRequests = new Semaphore(0);

  private static Guard newGuard() {
    // snippet: guard
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    Pipeline attempts =
        Pipeline.builder()
            .retry(Retry.builder().backoff(Backoff.none()).build()) // another server needs no pause
            .timeLimiter(TimeLimiter.of(Duration.ofSeconds(30)))
            .build();
    Guard guard = breaker.around(attempts);
    // end
    return guard;
  }

  // snippet: jdk
  record Reply(int status, String body) {
    boolean isError() {
      return status >= 400;
    }
  }

  CompletableFuture<Reply> get(LoadBalancer balancer, String path) {
    return guard.callAsync(
        Call.cancellable(() -> balancer.callAsync(server -> send(server, path), Reply::isError)));
  }

  CompletableFuture<Reply> send(Endpoint server, String path) {
    URI uri = URI.create("http://" + server.host() + ":" + server.port() + path);
    return client
        .sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
        .thenApply(response -> {
          if (response.statusCode() >= 500) {
            throw new UncheckedIOException(new IOException("status " + response.statusCode()));
          }
          return new Reply(response.statusCode(), response.body());
        });
  }

  // end

  @Test
  void retriesOnAnotherServerAndEjectsTheBrokenOne() throws IOException {
    try (LoadBalancer balancer = balancerOf(server("broken", 503), server("healthy", 200))) {
      for (int i = 0; i < 12; i++) {
        assertThat(get(balancer, "/").join().body()).isEqualTo("healthy");
      }

      assertThat(balancer.snapshot().member(0).health()).isEqualTo(HealthState.UNHEALTHY);
    }
  }

  @Test
  void notFoundReachesTheCallerAndCountsAsAnErrorReply() throws IOException {
    try (LoadBalancer balancer = balancerOf(server("empty", 404))) {
      assertThat(get(balancer, "/").join().status()).isEqualTo(404);

      assertThat(balancer.pick().totals().errorReplies()).isEqualTo(1);
    }
  }

  @Test
  void opensTheCircuitWhenAllServersFail() throws IOException {
    try (LoadBalancer balancer = balancerOf(server("a", 503), server("b", 500))) {
      for (int i = 0; i < 10; i++) {
        assertThatThrownBy(() -> get(balancer, "/").join())
            .hasRootCauseInstanceOf(IOException.class);
      }

      assertThatThrownBy(() -> get(balancer, "/").join())
          .hasCauseInstanceOf(CircuitOpenException.class);
    }
  }

  @Test
  void cancellationStopsTheRequestAndDoesNotCountAgainstTheServer() throws Exception {
    try (LoadBalancer balancer = balancerOf(server("a", 200))) {
      CompletableFuture<Reply> response = get(balancer, "/hang");
      assertThat(hangingRequests.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

      response.cancel(true);

      eventually(() -> assertThat(balancer.pick().inFlight()).isZero());
      assertThat(balancer.pick().totals().failed()).isZero();
    }
  }

  private static LoadBalancer balancerOf(Endpoint... endpoints) {
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(endpoints))
        .policy(Policies.roundRobin())
        .ticker(() -> 0) // No time passes, so an ejection lasts until the test ends.
        .build();
  }

  /**
   * Starts a server that responds with its name, except that it leaves {@code /hang} unanswered.
   */
  private Endpoint server(String name, int status) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/hang", exchange -> hangingRequests.release());
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close"); // avoids a delayed ACK
            exchange.sendResponseHeaders(status, name.length());
            exchange.getResponseBody().write(name.getBytes(UTF_8));
          }
        });
    server.start();
    servers.add(server);
    return Endpoint.of(name, "127.0.0.1", server.getAddress().getPort());
  }

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }
}
