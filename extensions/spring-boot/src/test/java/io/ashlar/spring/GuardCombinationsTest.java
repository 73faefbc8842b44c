package io.ashlar.spring;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitOpenException;
import java.net.SocketTimeoutException;
import java.util.concurrent.Callable;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.web.client.ResourceAccessException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A guard together with timeouts and unusual beans. */
class GuardCombinationsTest {

  static class FluxOrders {
    @Guarded("stock")
    public Flux<String> pay() {
      return Flux.empty();
    }
  }

  static class HiddenClass {
    @Bean
    @Lazy
    Object stock() {
      return new GuardedTest.Stock();
    }
  }

  static class EarlyDependency {
    @Bean
    static BeanFactoryPostProcessor early(GuardedTest.Stock stock) {
      return beans -> {};
    }
  }

  private static ApplicationContextRunner retrying(Class<?>... beans) {
    return Applications.runner(beans)
        .withPropertyValues("ashlar.guards.stock.retry.initial-backoff=0");
  }

  @Test
  void guardsThatWouldNotWorkAreRejected() {
    retrying(FluxOrders.class)
        .run(context -> assertThat(context).getFailure().hasMessageContaining("or a Mono"));
    retrying(GuardedTest.Stock.class, EarlyDependency.class)
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("before proxies exist"));
    Applications.runner(HiddenClass.class)
        .run(context ->
            assertThatThrownBy(() -> context.getBean("stock"))
                .hasMessageContaining("would have no effect"));
  }

  /** The interrupt closes the socket of a virtual thread, although the statement still commits. */
  @Test
  void failureThatTheTimeLimitCausesIsNotRetried() {
    retrying(GuardedTest.Stock.class)
        .withPropertyValues(
            "ashlar.guards.stock.time-limit=5ms", "ashlar.guards.stock.retry.budget=false")
        .run(context -> {
          GuardedTest.Stock stock = context.getBean(GuardedTest.Stock.class);
          Mono<Integer> statement =
              Mono.fromCallable(() -> {
                try {
                  return new SynchronousQueue<Integer>().poll(1, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                  throw new IllegalStateException("Closed by interrupt");
                }
              });

          for (int round = 0; round < 30; round++) {
            stock.mono(statement).onErrorComplete().block();
            assertThat(stock.calls()).isLessThanOrEqualTo(1);
          }
        });
  }

  /** RestClient reports a read timeout with the same exception as a refused connection. */
  @ParameterizedTest
  @CsvSource({"true, 1", "false, 3"})
  void listedWrapperDoesNotRetryATimeout(boolean isWrapped, int expected) {
    SocketTimeoutException timeout = new SocketTimeoutException();
    Exception failure = isWrapped ? new ResourceAccessException("POST", timeout) : timeout;
    retrying(GuardedTest.Stock.class)
        .withPropertyValues("ashlar.guards.stock.retry-on=" + failure.getClass().getName())
        .run(context -> {
          AtomicInteger attempts = new AtomicInteger();
          Callable<?> post =
              () -> {
                attempts.incrementAndGet();
                throw failure;
              };

          assertThatThrownBy(() -> context.getBean(GuardedTest.Stock.class).run(post))
              .isSameAs(failure);

          assertThat(attempts).hasValue(expected);
        });
  }

  /** Inside the deadline, a breaker would take its expiry for a caller that gave up. */
  @Test
  void hangingMethodOpensTheCircuitIfTheDeadlineEndsIt() {
    retrying(GuardedTest.Stock.class)
        .withPropertyValues(
            "ashlar.guards.stock.deadline=20ms",
            "ashlar.guards.stock.time-limit=1m",
            "ashlar.guards.stock.breaker.enabled=true")
        .run(context -> {
          GuardedTest.Stock stock = context.getBean(GuardedTest.Stock.class);

          eventually(() ->
              assertThatThrownBy(() -> stock.run(new SynchronousQueue<>()::take))
                  .isInstanceOf(CircuitOpenException.class));
          assertThat(stock.calls()).isEqualTo(10);
        });
  }
}
