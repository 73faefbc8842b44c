package io.ashlar.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.Cache;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.ashlar.storage.btree.BTreeMetrics;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.storage.lsm.LsmMetrics;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The conventions of {@code docs/failures.md}. */
@Timeout(60)
@SuppressWarnings("try")
class ConventionsTest {
  private static final Duration LONG = Duration.ofHours(1);

  public interface Slow {
    CompletableFuture<String> ask();

    String block();
  }

  /** An object with meters. */
  private record Measured(AutoCloseable owner, MeterBinder binder) {}

  private interface Meterable {
    Measured open(Iterable<Tag> tags) throws Exception;
  }

  private final CompletableFuture<Boolean> entered = new CompletableFuture<>();
  private final CompletableFuture<String> released = new CompletableFuture<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @AfterEach
  void closeAll() throws Exception {
    released.complete("late");
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closing(T object) {
    opened.push(object);
    return object;
  }

  private static <T> Stream<DynamicTest> each(
      Map<String, T> modules, org.junit.jupiter.api.function.ThrowingConsumer<T> check) {
    return new TreeMap<>(modules)
        .entrySet().stream()
            .map(e -> DynamicTest.dynamicTest(e.getKey(), () -> check.accept(e.getValue())));
  }

  /** User code that runs until the test releases it. */
  private String userCode() {
    entered.complete(true);
    return released.join();
  }

  private RpcServer server() {
    Slow slow =
        new Slow() {
          @Override
          public CompletableFuture<String> ask() {
            return released.copy();
          }

          @Override
          public String block() {
            return userCode();
          }
        };
    return closing(RpcServer.builder().drainTime(LONG).service(Slow.class, slow).build());
  }

  private RpcClient client(RpcServer server) {
    return closing(RpcClient.builder().timeout(LONG).address("localhost", server.port()).build());
  }

  private static LoadBalancer balancer() {
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(Endpoint.of("a", "localhost", 1)))
        .build();
  }

  private static Bulkhead fullBulkhead(Duration maxWait) {
    Bulkhead bulkhead = Bulkhead.builder(1).maxWait(maxWait).build();
    bulkhead.acquire();
    return bulkhead;
  }

  @TestFactory
  Stream<DynamicTest> callThatCanWaitEndsAtTheCurrentDeadline() {
    RateLimiter limiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.perMinute(1), 1)).maxWait(LONG).build();
    limiter.acquire();
    Slow slow = client(server()).service(Slow.class);
    return each(
        Map.<String, Call<?, ?>>of(
            "bulkhead", () -> fullBulkhead(LONG).call(() -> 1),
            "rate limiter", () -> limiter.call(() -> 1),
            "time limiter", () -> TimeLimiter.of(LONG).call(released::join),
            "retry",
                () ->
                    Retry.builder()
                        .backoff(Backoff.fixed(LONG))
                        .build()
                        .call(() -> fullBulkhead(LONG).call(() -> 1)),
            "rpc, blocking", slow::block,
            "rpc, asynchronous", () -> slow.ask().join()),
        call -> {
          Throwable failure =
              catchThrowable(() -> Deadline.after(Duration.ofMillis(50)).call(call));
          assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
              .isInstanceOf(ResilienceException.class);
        });
  }

  @Test
  void modulesBelowResilienceTakeATimeoutAndObeyInterrupts(@TempDir Path folder) throws Exception {
    Cache<String, String> cache = Cache.builder().maximumSize(10).build();
    cache.async().get("key", key -> released);
    LogReader reader =
        closing(closing(WriteAheadLog.open(folder, LogOptions.synced(), (b, o, l) -> {})).read(0));

    assertThat(reader.next(Duration.ofMillis(1))).isFalse();

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> cache.get("key", key -> ""))
        .isInstanceOf(LoadInterruptedException.class);
    assertThatThrownBy(() -> reader.next(LONG)).isInstanceOf(InterruptedException.class);
  }

  @TestFactory
  Stream<DynamicTest> asynchronousCallFailsItsFutureAndNeverThrows() {
    Call<CompletableFuture<String>, IOException> throwing =
        () -> {
          throw new IOException();
        };
    LoadBalancer closedBalancer = balancer();
    closedBalancer.close();
    RpcClient closedClient = client(server());
    Slow slow = closedClient.service(Slow.class);
    closedClient.close();
    Cache<String, String> cache =
        Cache.builder()
            .maximumSize(10)
            .build(key -> {
              throw new IOException();
            });
    return each(
        Map.<String, Callable<CompletableFuture<?>>>of(
            "guard, rejected", () -> fullBulkhead(Duration.ZERO).callAsync(throwing),
            "guard, throwing", () -> CircuitBreaker.ofDefaults("a").callAsync(throwing),
            "balancer, throwing", () -> closing(balancer()).callAsync(endpoint -> throwing.call()),
            "balancer, closed", () -> closedBalancer.callAsync(endpoint -> released),
            "cache, load",
                () ->
                    cache
                        .async()
                        .get(
                            "a",
                            key -> {
                              throw new IllegalStateException();
                            }),
            "cache, refresh", () -> cache.refresh("b"),
            "rpc, closed", slow::ask),
        call -> assertThatThrownBy(call.call()::join).isInstanceOf(CompletionException.class));
  }

  private void assertCloseWaitsForUserCode(AutoCloseable owner) throws Exception {
    entered.join();
    FutureTask<Boolean> close =
        new FutureTask<>(() -> {
          owner.close();
          return released.isDone();
        });
    Thread closer = new Thread(close);
    closer.start();
    await()
        .until(() ->
            closer.getState() != Thread.State.RUNNABLE
                && closer.getState() != Thread.State.BLOCKED);

    released.complete("late");

    assertThat(close.get()).isTrue();
  }

  @Test
  void rpcServerWaitsForItsHandlers() throws Exception {
    RpcServer server = server();
    Slow slow = client(server).service(Slow.class);
    CompletableFuture<String> call =
        CompletableFuture.supplyAsync(slow::block, task -> new Thread(task).start());

    assertCloseWaitsForUserCode(server);
    assertThat(call.join()).isEqualTo("late");
  }

  private static <T extends AutoCloseable> Meterable meterable(
      Callable<T> factory, BiFunction<T, Iterable<Tag>, MeterBinder> binder) {
    return tags -> {
      T owner = factory.call();
      return new Measured(owner, binder.apply(owner, tags));
    };
  }

  @TestFactory
  Stream<DynamicTest> instancesHaveSeparateMetersAndCloseRemovesThem() {
    return each(
        Map.<String, Meterable>of(
            "loadbalancer", meterable(ConventionsTest::balancer, LoadBalancerMetrics::new),
            "rpc server", meterable(this::server, RpcMetrics::new),
            "rpc client",
                meterable(
                    () -> client(server()),
                    (client, tags) -> {
                      client.service(Slow.class);
                      return new RpcMetrics(client, tags);
                    }),
            "storage-lsm",
                meterable(
                    () ->
                        LsmStore.open(
                            CrashFileSystem.create().getPath("/db"), LsmOptions.ofDefaults()),
                    LsmMetrics::new),
            "storage-btree",
                meterable(
                    () -> BTreeStore.open(CrashFileSystem.create().getPath("/db")),
                    BTreeMetrics::new),
            "resilience",
                tags -> {
                  ResilienceMetrics metrics =
                      new ResilienceMetrics(tags).retry(Retry.ofDefaults("a"));
                  return new Measured(metrics, metrics);
                }),
        module -> {
          MeterRegistry registry = new SimpleMeterRegistry();
          Measured first = module.open(Tags.of("zone", "a"));
          first.binder.bindTo(registry);
          int count = registry.getMeters().size();
          Measured second = module.open(Tags.of("zone", "b"));
          second.binder.bindTo(registry);
          assertThat(registry.getMeters()).isNotEmpty().hasSize(2 * count);

          first.owner.close();
          assertThat(registry.getMeters())
              .hasSize(count)
              .allMatch(meter -> "b".equals(meter.getId().getTag("zone")));

          Measured again = module.open(Tags.of("zone", "a"));
          again.binder.bindTo(registry);
          first.owner.close();
          assertThat(registry.getMeters()).hasSize(2 * count);

          second.owner.close();
          again.owner.close();
          assertThat(registry.getMeters()).isEmpty();
        });
  }
}
