package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Combines several guards into one pipeline. */
@Tag("jdk")
class PipelineExampleTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private final AtomicInteger calls = new AtomicInteger();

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
            .rateLimiter(RateLimiter.of(Limit.tokenBucket(Rate.perSecond(500), 50)))
            .timeLimiter(TimeLimiter.of(Duration.ofMillis(300))) // for each
            .bulkhead(Bulkhead.builder(20).build())
            .build();

    int left = pipeline.call(() -> 7);
    // end

    assertThat(left).isEqualTo(7);
    assertThat(pipeline.callAsync(() -> CompletableFuture.completedFuture(7)).join()).isEqualTo(7);
  }

  @Test
  void waitsForAPermitNoLongerThanItsDeadline() throws Exception {
    AtomicLong nanos = new AtomicLong();
    Bulkhead shedder =
        Bulkhead.builder(1)
            .targetDelay(Duration.ofMillis(5))
            .queue(1)
            .maxWait(HOUR)
            .ticker(nanos::get)
            .build();
    Pipeline pipeline =
        Pipeline.builder().bulkhead(shedder, Criticality.CRITICAL).ticker(nanos::get).build();
    shedder.tryAcquire();
    CompletableFuture<Integer> patient =
        pipeline.callAsync(() -> CompletableFuture.completedFuture(calls.incrementAndGet()));
    assertThat(patient).isNotDone();

    shedder.release();

    assertThat(patient.get()).isEqualTo(1);
    assertThat(shedder.inFlight()).isZero();
    shedder.tryAcquire();
    Deadline over = Deadline.after(HOUR, nanos::get);
    nanos.addAndGet(HOUR.toNanos());
    assertThatThrownBy(() -> over.call(() -> pipeline.call(calls::incrementAndGet)))
        .isInstanceOf(BulkheadFullException.class);
    shedder.release();
    assertThat(pipeline.call(calls::incrementAndGet)).isEqualTo(2);
  }

  @Test
  void holdsABulkheadPermitUntilTheFutureCompletes() {
    Bulkhead bulkhead = Bulkhead.builder(3).build();
    Pipeline pipeline = Pipeline.builder().bulkhead(bulkhead).build();
    CompletableFuture<Integer> users = new CompletableFuture<>();

    CompletableFuture<Integer> future = pipeline.callAsync(() -> users);
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    while (bulkhead.tryAcquire()) {
      calls.incrementAndGet();
    }
    assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(BulkheadFullException.class);
    assertThatThrownBy(() -> pipeline.callAsync(() -> users).join())
        .hasCauseInstanceOf(BulkheadFullException.class);
    users.complete(7);

    assertThat(future).isCompletedWithValue(7);
    assertThat(bulkhead.inFlight()).isEqualTo(calls.get());
  }

  @Test
  void rejectsADeadlineThatIsOutOfRange() {
    for (Duration limit : List.of(Duration.ofNanos(-1), Duration.ZERO, Duration.ofDays(100_000))) {
      assertThatThrownBy(() -> Pipeline.builder().deadline(limit))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("limit=" + limit);
    }
  }
}
