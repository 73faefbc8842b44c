package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Compiles and runs the snippets of the guide that are too short to show a feature at work. */
class GuideTest {
  @Test
  void combinesARetryWithACircuitBreaker() {
    // snippet: first example
    Retry retry = Retry.ofDefaults("stock");
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    Pipeline stock = Pipeline.builder().retry(retry).breaker(breaker).build();

    int left = stock.call(() -> 7); // throws what the call throws
    // end

    assertThat(left).isEqualTo(7);
  }

  @Test
  void combinesManyGuardsAroundOneCall() {
    // snippet: full pipeline
    Pipeline pipeline =
        Pipeline.builder()
            .deadline(Duration.ofSeconds(2)) // for all attempts together
            .retry(Retry.ofDefaults("retry"))
            .breaker(CircuitBreaker.ofDefaults("stock"))
            .rateLimiter(RateLimiter.of(500, Duration.ofSeconds(1)))
            .timeLimiter(TimeLimiter.of(Duration.ofMillis(300))) // for each
            .bulkhead(Bulkhead.of(20))
            .build();

    int left = pipeline.call(() -> 7);
    // end

    assertThat(left).isEqualTo(7);
    assertThat(pipeline.callAsync(() -> CompletableFuture.completedFuture(7)).join()).isEqualTo(7);
  }

  @Test
  void retriesOnlyTheChosenExceptions() {
    // snippet: configured retry
    Retry retry =
        Retry.builder("stock")
            .maxAttempts(4)
            .retryIf(failure -> failure instanceof IOException)
            .backoff(Backoff.exponential(Duration.ofMillis(10), Duration.ofSeconds(1)))
            .build();

    int left = retry.call(() -> 7); // throws the last attempt's exception
    // end

    assertThat(left).isEqualTo(7);
    assertThat(attemptsAfter(new IOException("reset"), retry)).isEqualTo(4);
    assertThat(attemptsAfter(new IllegalStateException("sold out"), retry)).isEqualTo(1);
  }

  private static int attemptsAfter(Exception failure, Retry retry) {
    AtomicInteger attempts = new AtomicInteger();
    Call<Integer, Exception> failing =
        () -> {
          attempts.incrementAndGet();
          throw failure;
        };
    assertThatThrownBy(() -> retry.call(failing)).isSameAs(failure);
    return attempts.get();
  }

  @Test
  void guardsACallWithTheDefaultSettings() {
    // snippet: first breaker
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");

    int left = breaker.call(() -> 7); // or a CircuitOpenException, immediately
    // end

    assertThat(left).isEqualTo(7);
  }

  @Test
  void enforcesTwoLimitsByNesting() {
    // snippet: limits
    RateLimiter smooth = RateLimiter.of(10, Duration.ofSeconds(1));
    RateLimiter quota = RateLimiter.of(Limit.slidingLog(Rate.of(1_000, Duration.ofHours(1))));
    Guard search = smooth.around(quota);
    // end

    assertThat(search.call(() -> 7)).isEqualTo(7);
    assertThat(quota.availablePermits()).isEqualTo(999);
  }

  @Test
  void shedsLoadInFrontOfAServer() {
    // snippet: door
    Bulkhead door = Bulkhead.builder(20).targetDelay(Duration.ofMillis(5)).build();
    int reply = door.forCriticality(Criticality.CRITICAL).call(() -> 7);
    // end

    assertThat(reply).isEqualTo(7);
  }
}
