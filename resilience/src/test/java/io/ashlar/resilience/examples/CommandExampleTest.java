package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.pipeline.Fallback;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command that Hystrix made known: circuit breaker, time limit, own threads and a fallback. */
@Tag("jdk")
class CommandExampleTest {
  // snippet: hystrix
  /** All calls to one service, which occupy a limited number of threads. */
  static final class Command<T> {
    private final CircuitBreaker breaker;
    private final Guard guard;
    private final Fallback<T> fallback;

    Command(String service, int threads, Duration limit, T otherwise) {
      breaker = CircuitBreaker.builder(service).countWindow(20).minimumCalls(4).build();
      guard =
          Pipeline.builder()
              .breaker(breaker)
              .bulkhead(Bulkhead.builder(threads).name(service).build())
              .timeLimiter(TimeLimiter.of(limit))
              .build();
      fallback = Fallback.<T>builder().toValue(otherwise).build();
    }

    <X extends Exception> T execute(Call<T, X> call) throws X {
      return fallback.call(() -> guard.call(call));
    }
  }

  // end

  @Test
  void respondsImmediatelyWhateverTheServiceDoes() throws Exception {
    Command<Integer> stock = new Command<>("stock", 2, Duration.ofSeconds(20), 0);
    Call<Integer, IOException> down =
        () -> {
          throw new IOException("down");
        };

    assertThat(stock.execute(() -> 7)).isEqualTo(7);
    for (int i = 0; i < 3; i++) {
      assertThat(stock.execute(down)).isZero();
    }

    assertThat(stock.breaker.state()).isEqualTo(CircuitState.OPEN);
    CountDownLatch called = new CountDownLatch(1);
    stock.execute(() -> {
      called.countDown();
      return 8;
    });
    assertThat(called.getCount()).as("the service rests").isEqualTo(1);

    Command<Integer> prices = new Command<>("prices", 2, Duration.ofMillis(50), 0);
    CompletableFuture<Integer> neverAnswered = new CompletableFuture<>();
    assertThat(prices.execute(neverAnswered::get)).as("the service hangs").isZero();
  }

  /** With an unbounded queue, the third call would wait behind the hanging ones. */
  @Test
  void rejectsCallsWhileItsThreadsHang() {
    CompletableFuture<String> never = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    Command<String> slow = new Command<>("slow", 2, Duration.ofMillis(100), "later");
    for (int i = 0; i < 5; i++) {
      String result =
          slow.execute(() -> {
            begun.incrementAndGet();
            while (!never.isDone()) {
              Thread.onSpinWait(); // ignores interrupts
            }
            return "now";
          });
      assertThat(result).isEqualTo("later");
    }

    assertThat(begun.get()).isLessThanOrEqualTo(2);
    assertThat(slow.breaker.stats().failed()).as("time-outs").isEqualTo(begun.get());
    never.complete("now");
  }
}
