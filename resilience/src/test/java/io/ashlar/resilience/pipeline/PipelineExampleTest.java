package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.hedge.Hedge;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.shedding.Criticality;
import io.ashlar.resilience.shedding.LoadShedException;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Combines several guards into one pipeline. */
@Tag("jdk")
class PipelineExampleTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
  }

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
            .hedge(Hedge.builder(scheduler).build())
            .breaker(CircuitBreaker.ofDefaults("stock"))
            .rateLimiter(RateLimiter.of(Limit.tokenBucket(Rate.perSecond(500), 50)))
            .timeLimiter(TimeLimiter.of(Duration.ofMillis(300))) // for each
            .bulkhead(AdaptiveBulkhead.ofDefaults("stock"))
            .build();

    int left = pipeline.call(() -> 7);
    // end

    assertThat(left).isEqualTo(7);
    assertThat(pipeline.callAsync(() -> CompletableFuture.completedFuture(7)).join()).isEqualTo(7);
  }

  @Test
  void hedgesABlockingCallAndInterruptsTheSlowerAttempt() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    Hedge hedge = Hedge.builder(scheduler).after(Duration.ZERO).maxExtra(1, 1).build();
    Pipeline pipeline = Pipeline.builder().deadline(HOUR).hedge(hedge).build();

    int winner =
        pipeline.call(() -> {
          int attempt = calls.incrementAndGet();
          assertThat(Deadline.current()).isNotNull();
          if (attempt == 1) {
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException lost) {
              interrupted.countDown();
            }
          }
          return attempt;
        });

    assertThat(winner).isEqualTo(2);
    assertThat(interrupted.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(hedge.extraAttempts()).isEqualTo(1);
  }

  @Test
  void waitsForAPermitNoLongerThanItsDeadline() throws Exception {
    AtomicLong nanos = new AtomicLong();
    LoadShedder shedder = LoadShedder.builder(1).queue(1).maxWait(HOUR).ticker(nanos::get).build();
    Pipeline pipeline =
        Pipeline.builder().shedder(shedder, Criticality.CRITICAL).ticker(nanos::get).build();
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
        .isInstanceOf(LoadShedException.class);
    shedder.release();
    assertThat(pipeline.call(calls::incrementAndGet)).isEqualTo(2);
  }

  @Test
  void holdsABulkheadPermitUntilTheFutureCompletes() {
    AdaptiveBulkhead bulkhead = AdaptiveBulkhead.ofDefaults("stock");
    Pipeline pipeline = Pipeline.builder().bulkhead(bulkhead).build();
    CompletableFuture<Integer> users = new CompletableFuture<>();

    CompletableFuture<Integer> future = pipeline.callAsync(() -> users);
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    while (bulkhead.tryAcquire() != 0) {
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
