package io.ashlar.contracts.limits;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.cache.Cache;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A cache with several waiters, a retry, a breaker and a balancer around one call. They all pass
 * its exception on, so each of them sees the same one. The retry's attempts get the exception of
 * the first, and do not repeat the call.
 */
final class Observers implements Guard, AutoCloseable {
  private static final String KEY = "tea";
  private static final int WAITERS = 3;

  private final Cache<String, Object> cache = Cache.builder().maximumSize(1).build();
  private final Retry retry = Retry.builder().backoff(Backoff.none()).build();
  private final CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
  private final LoadBalancer balancer =
      LoadBalancer.builder().source(EndpointSource.fixed(Endpoint.of("a", "localhost", 1))).build();
  private final List<CompletableFuture<Object>> waiters = new ArrayList<>();

  /** The exception of the first attempt. */
  private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();

  @Override
  @SuppressWarnings("unchecked") // the cache holds only the result of this call
  public <T, X extends Exception> T call(Call<T, X> call) {
    return (T) cache.get(KEY, key -> retry.call(() -> attempt(call)));
  }

  private Object attempt(Call<?, ?> call) {
    if (failure.isDone()) {
      throw failure.join();
    }
    failure.complete(
        (RuntimeException)
            catchThrowable(() -> breaker.call(() -> balancer.call(endpoint -> call.call()))));
    throw failure.join();
  }

  @Override
  @SuppressWarnings("unchecked") // the cache holds only the result of this call
  public <T> CompletableFuture<T> callAsync(Call<? extends CompletionStage<T>, ?> call) {
    return (CompletableFuture<T>)
        cache
            .async()
            .get(
                KEY,
                key -> retry.<T>callAsync(() -> attemptAsync(call)).thenApply(result -> result));
  }

  private <T> CompletableFuture<T> attemptAsync(Call<? extends CompletionStage<T>, ?> call) {
    if (failure.isDone()) {
      throw failure.join();
    }
    return breaker
        .<T>callAsync(() -> balancer.<T>callAsync(endpoint -> call.call()))
        .whenComplete((result, thrown) -> failure.complete((RuntimeException) thrown));
  }

  /** Lets other callers wait for the running load. They succeed if one of them takes it over. */
  void addWaiters() {
    for (int i = 0; i < WAITERS; i++) {
      waiters.add(cache.async().get(KEY, key -> completedFuture("loaded again")));
    }
  }

  RuntimeException awaitFailure() {
    return failure.join();
  }

  /**
   * Returns the names of the observers that have taken the exception for a failure of the service.
   */
  String awaitReactions() {
    List<Boolean> shared =
        waiters.stream()
            .map(waiter -> waiter.handle((value, thrown) -> thrown != null).join())
            .distinct()
            .toList();
    assertThat(shared).as("all waiters have the same outcome").hasSize(1);
    StringJoiner names = new StringJoiner(" ").setEmptyValue("none");
    if (breaker.stats().failed() == 1) {
      names.add("breaker");
    }
    if (retry.stats().retries() > 0) {
      names.add("retry");
    }
    if (balancer.snapshot().member(0).totals().failed() == 1) {
      names.add("balancer");
    }
    if (shared.get(0)) {
      names.add("cache");
    }
    return names.toString();
  }

  @Override
  public void close() {
    balancer.close();
  }
}
