package io.ashlar.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.breaker.CircuitStats;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;

@Timeout(120)
class GuardedTest {
  static class Stock {
    private final AtomicInteger calls = new AtomicInteger();

    public int calls() {
      return calls.getAndSet(0);
    }

    @Guarded(value = "stock", idempotent = true)
    public Object run(Callable<?> body) throws Exception {
      calls.incrementAndGet();
      return body.call();
    }

    @Guarded(value = "stock", fallback = "instead", idempotent = true)
    public String fail(Exception failure) throws Exception {
      calls.incrementAndGet();
      throw failure;
    }

    private String instead(Exception failure) {
      return "any";
    }

    private String instead(Exception failure, IOException cause) {
      return "io";
    }

    @Guarded(value = "stock", fallback = "named", idempotent = true)
    public String failWith(Throwable failure) throws Throwable {
      calls.incrementAndGet();
      throw failure;
    }

    String named(Throwable failure, IllegalArgumentException cause) {
      return "argument";
    }

    String named(Throwable failure, NoSuchItem cause) {
      return "item";
    }

    String named(Throwable failure, LinkageError cause) {
      return "error";
    }

    @Guarded(value = "stock", fallback = "insteadLater", idempotent = true)
    public CompletionStage<String> failLater(Exception failure) {
      calls.incrementAndGet();
      return failedFuture(failure);
    }

    CompletableFuture<String> insteadLater(Exception failure, IOException cause) {
      return completedFuture("later");
    }

    @Guarded(value = "stock", idempotent = true)
    public CompletableFuture<Boolean> blockFirst() throws InterruptedException {
      return completedFuture(new CountDownLatch(1).await(1, TimeUnit.MINUTES));
    }

    @Guarded(value = "stock", fallback = "last", idempotent = true)
    public CompletableFuture<String> never() {
      calls.incrementAndGet();
      return new CompletableFuture<>();
    }

    CompletableFuture<String> last(TimeoutException timeout) {
      return completedFuture("last");
    }

    @Guarded(value = "stock", fallback = "otherMono", idempotent = true)
    public Mono<Integer> mono(Mono<Integer> source) {
      calls.incrementAndGet();
      return source;
    }

    Mono<Integer> otherMono(Mono<Integer> source, IOException cause) {
      return Mono.just(-1);
    }

    @Guarded(value = "stock", idempotent = true)
    public CompletableFuture<String> throwEarly() {
      throw new IllegalStateException();
    }
  }

  @ResponseStatus(HttpStatus.NOT_FOUND)
  @SuppressWarnings("serial")
  static class NoSuchItem extends RuntimeException {}

  private static ApplicationContextRunner stock(String... properties) {
    return Applications.runner(Stock.class)
        .withPropertyValues(
            Stream.of(properties).map(p -> "ashlar.guards.stock." + p).toArray(String[]::new));
  }

  @Test
  void retriesInTheCallersThreadAndThrowsTheMethodsOwnException() {
    stock("retry.initial-backoff=0", "retry.max-attempts=4", "deadline=1m", "time-limit=1m")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          IOException failure = new IOException();

          assertThatThrownBy(() ->
                  stock.run(() -> {
                    throw failure;
                  }))
              .isSameAs(failure);
          assertThat(stock.calls()).isEqualTo(4);
          assertThat(stock.run(Thread::currentThread)).isSameAs(Thread.currentThread());
          assertThat(stock.run(Deadline::current)).isNotNull();
        });
  }

  @Test
  void mostSpecificFallbackHandlesFailuresAndRejections() {
    stock("breaker.window=2", "breaker.minimum-calls=2", "retry.enabled=false")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThat(stock.fail(new ConnectException())).isEqualTo("io");
          assertThat(stock.fail(new IllegalStateException())).isEqualTo("any");
          assertThat(stock.fail(new ConnectException())).as("the circuit is open").isEqualTo("any");

          assertThat(stock.calls()).isEqualTo(2);
          assertThat(context.getBean(Guards.class).healthDetails().get("stock")).isEqualTo("OPEN");
        });
  }

  @Test
  void ignoredExceptionsAndClientErrorsAreNeitherRetriedNorCountedNorReplaced() {
    stock(
            "breaker.window=1",
            "retry.enabled=true",
            "ignore-exceptions=java.lang.IllegalArgumentException")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          for (Exception failure :
              List.of(
                  new NumberFormatException(),
                  new NoSuchItem(),
                  new DuplicateKeyException("tea"),
                  WebClientResponseException.create(404, "", new HttpHeaders(), new byte[0], null),
                  new ResponseStatusException(HttpStatus.CONFLICT),
                  new HttpClientErrorException(HttpStatus.NOT_FOUND))) {
            assertThatThrownBy(() -> stock.fail(failure)).isSameAs(failure);
            assertThat(stock.calls()).isOne();
          }
          assertThat(stock.fail(new ResponseStatusException(HttpStatus.BAD_GATEWAY)))
              .isEqualTo("any");
        });
  }

  /** The signature overrules the built-in lists. Otherwise these fallbacks could never run. */
  @Test
  void fallbackHandlesTheExceptionsThatItNames() {
    stock("ignore-exceptions=java.lang.NumberFormatException," + NoSuchItem.class.getName())
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThat(stock.failWith(new IllegalArgumentException())).isEqualTo("argument");
          assertThat(stock.failWith(new NoSuchItem())).isEqualTo("item");
          assertThat(stock.failWith(new NoClassDefFoundError())).isEqualTo("error");
          assertThatThrownBy(() -> stock.failWith(new NumberFormatException()))
              .as("ignore-exceptions is more specific than the fallback")
              .isInstanceOf(NumberFormatException.class);
        });
  }

  static Stream<Arguments> exceptionsOnBuiltInLists() {
    return Stream.of(
        Arguments.of(
            HttpClientErrorException.class,
            new HttpClientErrorException(HttpStatus.TOO_MANY_REQUESTS)),
        Arguments.of(NoSuchItem.class, new NoSuchItem()),
        Arguments.of(IllegalArgumentException.class, new NumberFormatException()),
        Arguments.of(SocketTimeoutException.class, new IOException(new SocketTimeoutException())));
  }

  @ParameterizedTest
  @MethodSource("exceptionsOnBuiltInLists")
  void retryOnAndRecordOnOverruleTheBuiltInLists(Class<?> named, Exception failure) {
    stock(
            "retry.initial-backoff=0",
            "breaker.enabled=true",
            "retry-on=" + named.getName(),
            "record-on=" + named.getName())
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThat(stock.fail(failure)).isIn("any", "io");

          assertThat(stock.calls()).isEqualTo(3);
          assertThat(statsOfBreaker(context).failed()).isOne();
        });
  }

  /** Attempts on one dead server must not open the circuit of a service that has healthy ones. */
  @Test
  void breakerCountsWholeCallsExceptThoseThatAreIgnored() {
    stock(
            "retry.initial-backoff=0",
            "breaker.window=2",
            "ignore-exceptions=java.net.SocketTimeoutException")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          Iterator<Boolean> isServerDead = List.of(true, true, false).iterator();

          stock.run(() -> {
            if (isServerDead.next()) {
              throw new ConnectException();
            }
            return "served";
          });
          assertThatThrownBy(() -> stock.fail(new SocketTimeoutException()));
          assertThatThrownBy(() -> stock.fail(new IllegalArgumentException()));

          CircuitStats stats = statsOfBreaker(context);
          assertThat(stats.calls()).isOne();
          assertThat(stats.failed()).isZero();
          assertThat(stats.ignored()).isEqualTo(2);
        });
  }

  private static CircuitStats statsOfBreaker(ApplicationContext context) {
    return context.getBean(Guards.class).breaker("stock").orElseThrow().stats();
  }

  @Test
  void guardsACompletionStageUntilItCompletes() {
    stock("retry.initial-backoff=1ms", "retry.budget=false")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThat(stock.failLater(new IOException()).toCompletableFuture().join())
              .isEqualTo("later");
          assertThat(stock.calls()).isEqualTo(3);
          assertThatThrownBy(
                  stock.failLater(new IllegalStateException()).toCompletableFuture()::join)
              .hasCauseInstanceOf(IllegalStateException.class);
          assertThatThrownBy(stock.throwEarly()::join)
              .hasCauseInstanceOf(IllegalStateException.class);
        });
  }

  @Test
  void timeLimitInterruptsTheMethodAndLeavesNoInterruptBehind() {
    stock("time-limit=10ms", "breaker.slow-call-duration=1m", "breaker.slow-call-rate=0.9")
        .run(context -> {
          assertThatThrownBy(() ->
                  context
                      .getBean(Stock.class)
                      .run(() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES)))
              .isInstanceOf(TimeLimitExceededException.class);
          assertThat(Thread.interrupted()).isFalse();
        });
  }

  @Test
  void bulkheadAndRateLimitReject() {
    stock("bulkhead.max-calls=1", "rate-limit.permits=2", "rate-limit.period=1h")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThatThrownBy(() -> stock.run(() -> stock.run(() -> 1)))
              .isInstanceOf(BulkheadFullException.class);
          assertThatThrownBy(() -> stock.run(() -> 1)).isInstanceOf(RateLimitedException.class);
        });
  }

  interface Search {
    String find(String user);

    CompletableFuture<String> findLater(String user);
  }

  @Guarded(value = "search", key = "#user.toLowerCase()")
  static class Index implements Search {
    @Override
    public String find(String user) {
      return user;
    }

    @Override
    public CompletableFuture<String> findLater(String user) {
      return completedFuture(user);
    }
  }

  @Test
  void eachKeyHasItsOwnRateLimitAlsoBehindAnInterface() {
    Applications.runner(Index.class)
        .withPropertyValues(
            "ashlar.guards.search.rate-limit.permits=1",
            "ashlar.guards.search.rate-limit.period=1h",
            "ashlar.guards.search.rate-limit.per-key=true")
        .run(context -> {
          Search search = context.getBean(Search.class);
          search.find("ada");
          search.find("bob");

          assertThatThrownBy(() -> search.find("ADA")).isInstanceOf(RateLimitedException.class);
          assertThat(search.findLater("bob")).isCompletedExceptionally();
          assertThat(search.findLater(null)).isCompletedExceptionally();
          assertThatThrownBy(() -> context.getBean(Guards.class).get("search"))
              .hasMessageContaining("needs a key");
        });
  }

  @Test
  void eachAttemptPassesTheInnerInterceptorsAgain() {
    AtomicInteger transactions = new AtomicInteger();
    MethodInterceptor transaction =
        invocation -> {
          transactions.incrementAndGet();
          return invocation.proceed();
        };
    stock("retry.initial-backoff=0")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          ((Advised) stock).addAdvice(transaction);

          stock.fail(new IOException());

          assertThat(transactions).hasValue(3);
        });
  }

  @ParameterizedTest
  @CsvSource({"java.lang.Exception, 1", "java.util.concurrent.TimeoutException, 3"})
  void timeoutIsRetriedOnlyIfItIsNamedAndReachesItsFallback(String retryOn, int attempts) {
    stock(
            "time-limit=100ms",
            "retry.initial-backoff=0",
            "retry.budget=false",
            "retry-on=" + retryOn)
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          assertThatThrownBy(stock.blockFirst()::join)
              .hasCauseInstanceOf(TimeLimitExceededException.class);
          assertThat(Thread.interrupted()).isFalse();
          assertThat(stock.never().join()).isEqualTo("last");
          assertThat(stock.calls()).isEqualTo(attempts);
          assertThat(
                  stock.run(() ->
                      new CompletableFuture<>()
                          .completeOnTimeout("late", 150, TimeUnit.MILLISECONDS)
                          .join()))
              .isEqualTo("late");
          assertThat(stock.calls()).isOne();
        });
  }

  @Test
  void listsSelectWhatIsRetriedAndRecorded() {
    stock(
            "retry.initial-backoff=0",
            "breaker.enabled=true",
            "retry-on=java.io.IOException",
            "record-on=java.lang.IllegalArgumentException")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          MeterRegistry meters = new SimpleMeterRegistry();
          context.getBean("ashlarBreakerOutcomes", MeterBinder.class).bindTo(meters);

          stock.fail(new IOException());
          stock.fail(new NumberFormatException());
          stock.run(() -> 1);

          assertThat(stock.calls()).isEqualTo(5);
          assertThat(
                  Stream.of("successful", "failed")
                      .map(outcome ->
                          meters
                              .get("ashlar.resilience.circuitbreaker.completed")
                              .tag("outcome", outcome)
                              .functionCounter()
                              .count()))
              .containsExactly(2.0, 1.0);
        });
  }

  @Test
  void monoIsRetriedAfterItsSubscription() {
    stock("retry.initial-backoff=0", "retry.budget=false")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);

          Mono<Integer> failing = stock.mono(Mono.error(new IOException()));
          assertThat(stock.calls()).as("before the subscription").isZero();
          assertThat(failing.block()).isEqualTo(-1);
          assertThat(stock.calls()).isEqualTo(3);

          assertThatThrownBy(stock.mono(Mono.error(new IllegalStateException()))::block)
              .isInstanceOf(IllegalStateException.class);
          assertThat(
                  stock
                      .mono(Mono.deferContextual(view -> Mono.just(view.<Integer>get("a"))))
                      .contextWrite(view -> view.put("a", 7))
                      .block())
              .isEqualTo(7);
        });
  }

  @Test
  void cancellationReachesTheSourceAndFreesThePermit() {
    stock("bulkhead.max-calls=1", "time-limit=1m", "retry.enabled=true")
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          List<Object> signals = new ArrayList<>();
          var subscription =
              stock.mono(Mono.<Integer>never().doOnCancel(() -> signals.add("cancel"))).subscribe();
          assertThatThrownBy(stock.mono(Mono.empty())::block)
              .isInstanceOf(BulkheadFullException.class);

          subscription.dispose();

          assertThat(stock.mono(Mono.empty()).block()).isNull();
          assertThat(signals).containsExactly("cancel");
        });
  }

  interface Client {
    @Guarded(value = "api", key = "#user", fallback = "unknown")
    String find(Object user);

    default String unknown(Object user, RateLimitedException rejection) {
      return "later";
    }
  }

  /** As the clients of HTTP interfaces, of rpc and of Spring Data are. */
  @Test
  void guardsTheInterfaceOfAJdkProxyAndComparesKeysByValue() {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.getName().equals("find") ? "found" : method.invoke(this, arguments);
    Applications.runner()
        .withBean(
            Client.class,
            () ->
                (Client)
                    Proxy.newProxyInstance(
                        Client.class.getClassLoader(), new Class<?>[] {Client.class}, handler))
        .withPropertyValues(
            "ashlar.guards.api.rate-limit.permits=1",
            "ashlar.guards.api.rate-limit.period=1h",
            "ashlar.guards.api.rate-limit.per-key=true")
        .run(context -> {
          Client client = context.getBean(Client.class);

          assertThat(client.find(new String[] {"ada"})).isEqualTo("found");
          assertThat(client.find(new String[] {"ada"})).isEqualTo("later");
          assertThatThrownBy(() -> client.find(new Object()))
              .hasMessageContaining("cannot be converted to a unique string");
        });
  }
}
