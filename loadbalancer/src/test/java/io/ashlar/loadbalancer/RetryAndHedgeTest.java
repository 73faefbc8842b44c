package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A retry or a hedge around a balancer sends each attempt to another endpoint. */
class RetryAndHedgeTest {
  private final List<String> called = new CopyOnWriteArrayList<>();

  private static List<Endpoint> endpoints(int count) {
    return IntStream.range(0, count).mapToObj(i -> Endpoint.of("n" + i, "host" + i, 80)).toList();
  }

  private static LoadBalancer balancer(String policy, List<Endpoint> endpoints) {
    return LoadBalancer.builder()
        .policy(Policies.named(policy))
        .source(EndpointSource.fixed(endpoints))
        .build();
  }

  private static Retry retry(int attempts) {
    return Retry.builder().maxAttempts(attempts).backoff(Backoff.fixed(Duration.ZERO)).build();
  }

  private String refuse(Endpoint endpoint) throws ConnectException {
    called.add(endpoint.id());
    throw new ConnectException();
  }

  static Iterable<String> policies() {
    return Policies.names();
  }

  @ParameterizedTest
  @MethodSource("policies")
  void retryAvoidsTheEndpointsThatItHasTried(String policy) {
    for (Guard inner : List.of(Guard.none(), TimeLimiter.of(Duration.ofMinutes(1)))) {
      called.clear();
      try (LoadBalancer balancer = balancer(policy, endpoints(5))) {
        assertThatThrownBy(() -> retry(6).around(inner).call(() -> balancer.call(this::refuse)))
            .isInstanceOf(ConnectException.class);
      }

      assertThat(called).hasSize(6);
      assertThat(called.subList(0, 5)).doesNotHaveDuplicates();
    }
  }

  @Test
  void asynchronousRetryAvoidsTheEndpointsThatItHasTried() {
    try (LoadBalancer balancer = balancer("random", endpoints(8))) {
      CompletableFuture<String> result =
          retry(8)
              .callAsync(
                  () -> balancer.callAsync(to -> CompletableFuture.completedFuture(refuse(to))));

      assertThatThrownBy(result::join).hasCauseInstanceOf(ConnectException.class);
    }
    assertThat(called).hasSize(8).doesNotHaveDuplicates();
  }

  @Test
  void hedgeGoesToAnotherEndpoint() {
    ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    Hedge hedge =
        Hedge.builder(scheduler)
            .after(Duration.ofNanos(1))
            .budget(
                RetryBudget.builder()
                    .perSuccess(1)
                    .capacity(10)
                    .oneFreeEvery(Duration.ZERO)
                    .build())
            .build();
    try (LoadBalancer balancer = balancer("random", endpoints(2))) {
      for (int i = 0; i < 20; i++) {
        called.clear();
        CompletableFuture<String> second = new CompletableFuture<>();
        hedge
            .callAsync(() ->
                balancer.callAsync(endpoint -> {
                  called.add(endpoint.id());
                  return called.size() == 1 ? second : second.completeAsync(() -> "ok");
                }))
            .join();

        assertThat(called).containsExactlyInAnyOrder("n0", "n1");
      }
    } finally {
      scheduler.shutdownNow();
    }
  }
}
