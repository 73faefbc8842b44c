package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Combines several guards into one pipeline. */
@Tag("jdk")
class PipelineExampleTest {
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
  void retryHidesAFailureThatPasses() throws IOException {
    Pipeline stock = Pipeline.builder().retry(Retry.ofDefaults("stock")).build();
    AtomicInteger attempts = new AtomicInteger();

    int left =
        stock.call(() -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IOException("connection reset");
          }
          return 7;
        });

    assertThat(left).isEqualTo(7);
    assertThat(attempts).hasValue(2);
  }

  @Test
  void timeLimiterEndsACallThatHangs() {
    Pipeline stock = Pipeline.builder().timeLimiter(TimeLimiter.of(Duration.ofMillis(50))).build();
    CompletableFuture<Integer> neverAnswered = new CompletableFuture<>();

    assertThatThrownBy(() -> stock.call(neverAnswered::get))
        .isInstanceOf(TimeLimitExceededException.class);
  }

  @Test
  void bulkheadRejectsACallWhileAnotherOneRuns() {
    Pipeline stock = Pipeline.builder().bulkhead(Bulkhead.of(1)).build();
    CompletableFuture<Integer> response = new CompletableFuture<>();
    CompletableFuture<Integer> first = stock.callAsync(() -> response);

    assertThatThrownBy(() -> stock.call(() -> 6)).isInstanceOf(BulkheadFullException.class);

    response.complete(7);
    assertThat(first).isCompletedWithValue(7);
    assertThat(stock.call(() -> 6)).isEqualTo(6);
  }
}
