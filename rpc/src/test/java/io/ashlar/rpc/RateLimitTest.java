package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitTransition;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rate limit in a handler is the reply of a working server, in every kind of call. */
@Timeout(60)
class RateLimitTest {
  private static final Duration DELAY = Duration.ofSeconds(7);

  @RegisterExtension final Resources resources = new Resources();

  interface Hooks {
    @Idempotent
    void publish(String tenant);

    @Idempotent
    CompletableFuture<Void> publishAsync(String tenant);

    CloseableIterator<String> history(String tenant);

    void upload(String tenant, CloseableIterator<String> events);
  }

  private record Handler(Consumer<String> quota) implements Hooks {
    @Override
    public void publish(String tenant) {
      quota.accept(tenant);
    }

    @Override
    public CompletableFuture<Void> publishAsync(String tenant) {
      return CompletableFuture.completedFuture(tenant).thenAccept(quota);
    }

    @Override
    public CloseableIterator<String> history(String tenant) {
      return CloseableIterator.of(Stream.of(tenant).peek(quota));
    }

    @Override
    public void upload(String tenant, CloseableIterator<String> events) {
      quota.accept(tenant);
    }
  }

  enum Kind {
    BLOCKING,
    ASYNC,
    DOWNLOAD,
    UPLOAD;

    void call(Hooks hooks, String tenant) {
      switch (this) {
        case BLOCKING -> hooks.publish(tenant);
        case ASYNC -> hooks.publishAsync(tenant).join();
        case DOWNLOAD -> hooks.history(tenant).forEachRemaining(event -> {});
        case UPLOAD -> hooks.upload(tenant, CloseableIterator.of(Stream.of("event")));
      }
    }

    RpcException failureOf(Hooks hooks, String tenant) {
      Throwable thrown = catchThrowable(() -> call(hooks, tenant));
      return (RpcException) (thrown instanceof CompletionException ? thrown.getCause() : thrown);
    }
  }

  private final AtomicInteger rejections = new AtomicInteger();
  private final CompletableFuture<Void> attemptEnded = new CompletableFuture<>();

  private RpcServer serveQuota() {
    return serve(this::enforceQuota);
  }

  private void enforceQuota(String tenant) {
    if (tenant.equals("noisy")) {
      rejections.incrementAndGet();
      throw new RateLimitedException("quota", 1, DELAY.toNanos());
    }
  }

  private RpcServer serve(Consumer<String> quota) {
    return resources.serve(RpcServer.builder().service(Hooks.class, new Handler(quota)));
  }

  private Hooks hooksOf(RpcServer server) {
    return resources.connect(server, Resources.patient()).service(Hooks.class);
  }

  private static RpcClientBuilder clientOf(RpcServer first, RpcServer second) {
    return Resources.patient()
        .source(
            EndpointSource.fixed(
                Endpoint.of("first", "localhost", first.port()),
                Endpoint.of("second", "localhost", second.port())));
  }

  /** Returns a client that hedges after a delay, and has connected to both of its servers. */
  private Hooks hedgedHooks(Duration delay, Consumer<String> quota) {
    RpcClient client =
        resources.closing(
            clientOf(serve(quota), serve(quota))
                .hedge(hedge -> hedge.after(delay))
                .interceptor(call -> call.onEnd(failure -> attemptEnded.complete(null)))
                .build());
    await()
        .until(() ->
            client.describe().lines().filter(line -> line.contains(": connected")).count() == 2);
    return client.service(Hooks.class);
  }

  /** Holds the first attempt until the limit of the other server has rejected the second one. */
  private Hooks hooksThatRejectTheExtraAttempt(Consumer<String> firstAttempt) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    return hedgedHooks(
        Duration.ofMillis(20),
        tenant -> {
          if (isFirst.getAndSet(false)) {
            attemptEnded.join();
            firstAttempt.accept(tenant);
          } else {
            enforceQuota(tenant);
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void noisyTenantOpensNoCircuitAndIsNeitherRetriedNorAnError(Kind kind) {
    RpcServer first = serveQuota();
    RpcServer second = serveQuota();
    List<CircuitTransition> ejections = new CopyOnWriteArrayList<>();
    RpcClient client =
        resources.closing(
            clientOf(first, second)
                .balancing(balancer -> balancer.breaker(each -> each.onTransition(ejections::add)))
                .build());
    MeterRegistry registry = new SimpleMeterRegistry();
    new RpcMetrics(client).bindTo(registry);
    new RpcMetrics(first).bindTo(registry);
    Hooks hooks = client.service(Hooks.class);
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("hooks");

    for (int i = 0; i < 150; i++) {
      if (i % 3 == 0) {
        breaker.run(() -> kind.call(hooks, "quiet"));
      } else {
        assertThat(catchThrowable(() -> breaker.run(() -> kind.call(hooks, "noisy"))))
            .hasMessageContaining("retryAfter=PT7S");
      }
    }

    assertThat(rejections).hasValue(100);
    assertThat(ejections).isEmpty();
    assertThat(kind.failureOf(hooks, "noisy").retryAfter()).contains(DELAY);
    for (String side : List.of("client", "server")) {
      assertThat(registry.get("ashlar.rpc." + side + ".errors").functionCounters())
          .extracting(FunctionCounter::count)
          .containsOnly(0.0);
    }
  }

  @ParameterizedTest
  @EnumSource
  void limitOfANestedCallReachesTheOuterCaller(Kind kind) {
    Hooks gateway = hooksOf(serve(hooksOf(serveQuota())::publish));

    RpcException failure = kind.failureOf(gateway, "noisy");

    assertThat(failure.code()).isEqualTo(StatusCode.RESOURCE_EXHAUSTED);
    assertThat(failure.retryAfter()).contains(DELAY);
    assertThat(FailureKind.of(failure)).isEqualTo(FailureKind.APPLICATION_ERROR);
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKING", "ASYNC"})
  void hedgeDoesNotTakeARejectedCallToAnotherServer(Kind kind) {
    Hooks hooks = hedgedHooks(Duration.ofHours(1), this::enforceQuota);

    assertThat(kind.failureOf(hooks, "noisy").retryAfter()).contains(DELAY);
    assertThat(rejections).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKING", "ASYNC"})
  void limitThatRejectsOnlyTheExtraAttemptDoesNotFailTheCall(Kind kind) {
    Hooks hooks = hooksThatRejectTheExtraAttempt(tenant -> {});

    kind.call(hooks, "noisy");

    assertThat(rejections).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKING", "ASYNC"})
  void limitThatRejectsBothHedgedAttemptsReachesTheCallerWithoutARetry(Kind kind) {
    Hooks hooks = hooksThatRejectTheExtraAttempt(this::enforceQuota);

    assertThat(kind.failureOf(hooks, "noisy").retryAfter()).contains(DELAY);
    assertThat(rejections).hasValue(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKING", "ASYNC"})
  void limitThatRejectsTheExtraAttemptDoesNotHideTheReplyToTheFirst(Kind kind) {
    Hooks hooks =
        hooksThatRejectTheExtraAttempt(tenant -> {
          throw new RpcException(StatusCode.NOT_FOUND, "no such tenant");
        });

    assertThat(kind.failureOf(hooks, "noisy").code()).isEqualTo(StatusCode.NOT_FOUND);
  }

  @Test
  void limitThatNeverHasAPermitSaysSo() {
    Hooks hooks =
        hooksOf(
            serve(tenant -> {
              throw new RateLimitedException("quota", 1, Long.MAX_VALUE);
            }));

    assertThat(Kind.BLOCKING.failureOf(hooks, "any")).hasMessageContaining("retryAfter=never");
  }

  @Test
  void overloadStillCountsAgainstTheServer() {
    Hooks hooks =
        hooksOf(
            serve(tenant -> {
              throw new RejectedExecutionException();
            }));

    RpcException failure = Kind.BLOCKING.failureOf(hooks, "any");

    assertThat(failure.retryAfter()).isEmpty();
    assertThat(failure.outcome().isFailure()).isTrue();
    assertThat(failure.isRepeatable()).isTrue();
  }
}
