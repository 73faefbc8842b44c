package io.ashlar.loadbalancer.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointCall;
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
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Balances, retries and guards a Reactor {@code Mono}, such as one from Spring's {@code WebClient}.
 */
class ReactorExampleTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final Guard guard = newGuard();
  private final List<HttpServer> servers = new ArrayList<>();
  private final Semaphore hangingRequests = new Semaphore(0);

  private static Guard newGuard() {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    Pipeline attempts =
        Pipeline.builder()
            .retry(Retry.builder().backoff(Backoff.none()).build()) // another server needs no pause
            .timeLimiter(TimeLimiter.of(Duration.ofSeconds(30)))
            .build();
    Guard guard = breaker.around(attempts);
    return guard;
  }

  // snippet: reactor
  <T> Mono<T> guarded(LoadBalancer balancer, Function<Endpoint, Mono<T>> request) {
    return Mono.deferContextual(context -> {
      EndpointCall<CompletableFuture<T>, ?> attempt =
          server -> request.apply(server).contextWrite(context).toFuture();
      return Mono.fromFuture(guard.callAsync(Call.cancellable(() -> balancer.callAsync(attempt))));
    });
  }

  // end

  Mono<String> get(LoadBalancer balancer, String path) {
    return guarded(balancer, server -> send(server, path));
  }

  /** Like {@code retrieve()} of {@code WebClient}, this turns a 5xx into an error. */
  Mono<String> send(Endpoint server, String path) {
    URI uri = URI.create("http://" + server.host() + ":" + server.port() + path);
    return Mono.fromFuture(
            () -> client.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()))
        .flatMap(response ->
            response.statusCode() >= 500
                ? Mono.error(new IOException("status " + response.statusCode()))
                : Mono.just(response.body()));
  }

  @Test
  void retriesOnAnotherServerAndEjectsTheBrokenOne() throws IOException {
    try (LoadBalancer balancer = balancerOf(server("broken", 503), server("healthy", 200))) {
      for (int i = 0; i < 12; i++) {
        assertThat(get(balancer, "/").block()).isEqualTo("healthy");
      }

      assertThat(balancer.snapshot().member(0).health()).isEqualTo(HealthState.UNHEALTHY);
    }
  }

  @Test
  void opensTheCircuitWhenAllServersFail() throws IOException {
    try (LoadBalancer balancer = balancerOf(server("a", 503), server("b", 500))) {
      for (int i = 0; i < 10; i++) {
        assertThatThrownBy(() -> get(balancer, "/").block())
            .hasRootCauseInstanceOf(IOException.class);
      }

      assertThatThrownBy(() -> get(balancer, "/").block()).isInstanceOf(CircuitOpenException.class);
    }
  }

  @Test
  void cancellationStopsTheRequestAndDoesNotCountAgainstTheServer() throws Exception {
    try (LoadBalancer balancer = balancerOf(server("a", 200))) {
      Disposable subscription = get(balancer, "/hang").subscribe();
      assertThat(hangingRequests.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

      subscription.dispose();

      eventually(() -> assertThat(balancer.pick().inFlight()).isZero());
      assertThat(balancer.pick().totals().failed()).isZero();
    }
  }

  @Test
  void everyAttemptSeesTheSubscribersContext() throws IOException {
    List<String> tenants = new CopyOnWriteArrayList<>();
    try (LoadBalancer balancer = balancerOf(server("a", 503), server("b", 503))) {
      Mono<String> response =
          guarded(
              balancer,
              server ->
                  Mono.deferContextual(context -> {
                    tenants.add(context.get("tenant"));
                    return send(server, "/");
                  }));

      response.onErrorComplete().contextWrite(Context.of("tenant", "acme")).block();

      assertThat(tenants).containsExactly("acme", "acme", "acme");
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
