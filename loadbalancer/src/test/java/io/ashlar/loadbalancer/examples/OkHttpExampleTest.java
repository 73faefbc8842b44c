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
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Balances, retries and guards the calls of OkHttp. */
class OkHttpExampleTest {
  private final OkHttpClient client = new OkHttpClient();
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

  record Reply(int status, String body) {
    boolean isError() {
      return status >= 400;
    }
  }

  CompletableFuture<Reply> get(LoadBalancer balancer, String path) {
    return guard.callAsync(
        Call.cancellable(() -> balancer.callAsync(server -> send(server, path), Reply::isError)));
  }

  // snippet: okhttp
  CompletableFuture<Reply> send(Endpoint server, String path) {
    String url = "http://" + server.host() + ":" + server.port() + path;
    okhttp3.Call call = client.newCall(new Request.Builder().url(url).build());
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    call.enqueue(
        new Callback() {
          @Override
          public void onResponse(okhttp3.Call same, Response response) {
            try (response) {
              if (response.code() >= 500) {
                throw new IOException("status " + response.code());
              }
              reply.complete(new Reply(response.code(), response.body().string()));
            } catch (IOException e) {
              reply.completeExceptionally(e);
            }
          }

          @Override
          public void onFailure(okhttp3.Call same, IOException e) {
            reply.completeExceptionally(e);
          }
        });
    // The future is cancelled first, so the exception that follows from OkHttp is dropped.
    reply.whenComplete((result, failure) -> {
      if (reply.isCancelled()) {
        call.cancel();
      }
    });
    return reply;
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

      client.dispatcher().executorService().shutdown();
      assertThat(client.dispatcher().executorService().awaitTermination(5, TimeUnit.SECONDS))
          .as("OkHttp has ended the call before its own read timeout")
          .isTrue();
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
    client.dispatcher().executorService().shutdown();
  }
}
