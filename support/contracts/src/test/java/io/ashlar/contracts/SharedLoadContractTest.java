package io.ashlar.contracts;

import static io.ashlar.testkit.Eventually.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A handler's cache loader calls a second service on behalf of whichever caller came first. When
 * that caller gives up, the others must not fail with it.
 */
@Timeout(120)
@Tag("long")
class SharedLoadContractTest {
  private static final Duration SHORT = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final int OTHERS = 5;

  interface Prices {
    CompletableFuture<String> price(String item);
  }

  enum Loader {
    BLOCKING,
    ASYNC,
    TIME_LIMITED,
    SHORT_TIME_LIMIT,
    SHORT_PIPELINE_DEADLINE,
    SHORT_BARE_DEADLINE
  }

  enum Ending {
    CALLER_CANCELS,
    CALLERS_DEADLINE,
    METHODS_TIMEOUT,
    TIMEOUT_IN_THE_BACKEND,
    LIMIT_IN_THE_LOADER
  }

  private final Cache<String, String> cache = Cache.builder().maximumSize(10).build();
  private final CompletableFuture<String> firstLoad = new CompletableFuture<>();
  private final AtomicInteger loads = new AtomicInteger();
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : open) {
      resource.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "BLOCKING, CALLER_CANCELS",
    "ASYNC, CALLER_CANCELS",
    "BLOCKING, CALLERS_DEADLINE",
    "ASYNC, CALLERS_DEADLINE",
    "TIME_LIMITED, CALLERS_DEADLINE",
    "SHORT_BARE_DEADLINE, LIMIT_IN_THE_LOADER"
  })
  void waiterTakesOverWhenTheFirstCallerGivesUp(Loader loader, Ending ending) {
    assertThat(callersThatWait(loader, ending)).map(CompletableFuture::join).containsOnly("7");
    assertThat(loads).hasValue(2);
  }

  @ParameterizedTest
  @CsvSource({"BLOCKING, METHODS_TIMEOUT", "ASYNC, TIMEOUT_IN_THE_BACKEND"})
  void realFailureIsShared(Loader loader, Ending ending) {
    assertThat(callersThatWait(loader, ending))
        .allSatisfy(
            call -> assertThatThrownBy(call::join).hasMessageContaining("DEADLINE_EXCEEDED"));
    assertThat(loads).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"SHORT_TIME_LIMIT", "SHORT_PIPELINE_DEADLINE"})
  void expiryOfTheLoadersOwnGuardIsShared(Loader loader) {
    assertThat(callersThatWait(loader, Ending.LIMIT_IN_THE_LOADER))
        .allSatisfy(call ->
            assertThatThrownBy(call::join)
                .hasCauseInstanceOf(RpcException.class)
                .hasMessageContaining("DEADLINE_EXCEEDED"));
    assertThat(loads).hasValue(1);
  }

  private List<CompletableFuture<String>> callersThatWait(Loader loader, Ending ending) {
    Prices backend =
        serve(
            item -> loads.incrementAndGet() == 1 ? firstLoad : completedFuture("7"),
            ending == Ending.METHODS_TIMEOUT ? SHORT : LONG);
    Prices frontend = serve(item -> load(loader, item, backend), LONG);
    CompletableFuture<String> first =
        Deadline.after(ending == Ending.CALLERS_DEADLINE ? SHORT : LONG)
            .call(() -> frontend.price("tea"));
    eventually(() -> assertThat(loads).hasValue(1));
    List<CompletableFuture<String>> others =
        Stream.generate(() -> frontend.price("tea")).limit(OTHERS).toList();
    eventually(() -> assertThat(cache.stats().requests()).isEqualTo(1 + OTHERS));
    if (ending == Ending.CALLER_CANCELS) {
      first.cancel(true);
    } else if (ending == Ending.TIMEOUT_IN_THE_BACKEND) {
      firstLoad.completeExceptionally(new TimeoutException());
    }
    return others;
  }

  private CompletableFuture<String> load(Loader loader, String item, Prices backend) {
    return switch (loader) {
      case BLOCKING -> completedFuture(cache.get(item, key -> backend.price(key).join()));
      case ASYNC -> cache.async().get(item, backend::price);
      case TIME_LIMITED ->
          completedFuture(
              cache.get(item, key -> TimeLimiter.of(LONG).call(() -> backend.price(key).join())));
      case SHORT_TIME_LIMIT -> loadThrough(TimeLimiter.of(SHORT), item, backend);
      case SHORT_PIPELINE_DEADLINE ->
          loadThrough(Pipeline.builder().deadline(SHORT).build(), item, backend);
      case SHORT_BARE_DEADLINE ->
          cache.async().get(item, key -> Deadline.after(SHORT).call(() -> backend.price(key)));
    };
  }

  private CompletableFuture<String> loadThrough(Guard guard, String item, Prices backend) {
    return cache.async().get(item, key -> guard.callAsync(() -> backend.price(key)));
  }

  /** Returns a client that is already connected, so that a short deadline is not spent on that. */
  private Prices serve(Prices handler, Duration timeout) {
    RpcServer server =
        RpcServer.builder()
            .service(
                Prices.class, item -> item.isEmpty() ? completedFuture("") : handler.price(item))
            .build();
    RpcClient client =
        RpcClient.builder().address("localhost", server.port()).timeout(timeout).build();
    open.push(server);
    open.push(client);
    Prices prices = client.service(Prices.class);
    eventually(() -> assertThat(prices.price("")).succeedsWithin(LONG));
    return prices;
  }
}
