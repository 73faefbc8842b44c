package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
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
  void openCircuitEndsTheRetriesOfAServiceThatStaysDown() {
    Pipeline stock =
        Pipeline.builder()
            .retry(Retry.builder("stock").maxAttempts(10).backoff(Backoff.none()).build())
            .breaker(CircuitBreaker.builder("stock").countWindow(4).build())
            .build();
    AtomicInteger attempts = new AtomicInteger();
    Call<Integer, IOException> down =
        () -> {
          attempts.incrementAndGet();
          throw new IOException("connection refused");
        };

    assertThatThrownBy(() -> stock.call(down)).hasMessage("connection refused");
    assertThatThrownBy(() -> stock.call(down)).isInstanceOf(CircuitOpenException.class);

    assertThat(attempts).hasValue(4);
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
