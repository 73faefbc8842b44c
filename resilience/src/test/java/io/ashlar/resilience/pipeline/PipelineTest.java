package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the order of the guards in a pipeline, and that each releases its permits. */
@Tag("jdk")
class PipelineTest {
  private final VirtualTime clock = new VirtualTime();
  private final AtomicInteger calls = new AtomicInteger();

  private Retry retry() {
    return Retry.builder().backoff(Backoff.none()).withoutBudget().ticker(clock).build();
  }

  @Test
  void appliesGuardsInTheDocumentedOrder() {
    Pipeline pipeline =
        Pipeline.builder()
            .bulkhead(Bulkhead.builder(1).build())
            .timeLimiter(TimeLimiter.of(Duration.ofSeconds(9)))
            .rateLimiter(
                RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1_000), 1_000)).build())
            .breaker(CircuitBreaker.ofDefaults("stock"))
            .retry(Retry.ofDefaults("retry"))
            .build();

    assertThat(pipeline.describe().lines().map(line -> line.replaceAll("\\[.*", "")))
        .containsExactly(
            "1. Retry", "2. CircuitBreaker", "3. RateLimiter", "4. Bulkhead", "5. TimeLimiter");
    assertThat(pipeline.call(() -> 1)).isEqualTo(1);
  }

  @Test
  void breakerRecordsEachAttempt() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(3).ticker(clock).build();
    Pipeline pipeline = Pipeline.builder().retry(retry()).breaker(breaker).ticker(clock).build();

    assertThatThrownBy(() ->
            pipeline.call(() -> {
              calls.incrementAndGet();
              throw new IOException("down");
            }))
        .isInstanceOf(IOException.class);

    assertThat(calls).hasValue(3);
    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThatThrownBy(() -> pipeline.call(calls::incrementAndGet))
        .isInstanceOf(CircuitOpenException.class);
    assertThat(calls).hasValue(3);
  }

  @Test
  void rejectedCallsUseNoPermitAndDoNotCountAsFailures() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(1).ticker(clock).build();
    RateLimiter bucket =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).ticker(clock).build();
    Pipeline pipeline =
        Pipeline.builder().rateLimiter(bucket).breaker(breaker).ticker(clock).build();
    breaker.transitionTo(CircuitState.FORCED_OPEN);
    assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(CircuitOpenException.class);
    assertThat(bucket.availablePermits()).isEqualTo(1);
    breaker.transitionTo(CircuitState.CLOSED);

    pipeline.call(() -> 1);
    assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(RateLimitedException.class);

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().ignored()).isEqualTo(1);
  }

  @Test
  void keepsThePermitOfACallThatItsCallerHasGivenUp() throws Exception {
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    CountDownLatch end = new CountDownLatch(1);
    AtomicReference<Thread> inside = new AtomicReference<>();
    TimeLimiter limiter =
        TimeLimiter.builder(Duration.ofMillis(200))
            .executor(task -> {
              Thread worker = new Thread(task);
              worker.start();
              // The time starts once the call has begun or ended.
              Awaitility.await().until(() -> worker.equals(inside.get()) || !worker.isAlive());
            })
            .build();
    Pipeline pipeline = Pipeline.builder().timeLimiter(limiter).bulkhead(bulkhead).build();
    assertThatThrownBy(() ->
            pipeline.call(() -> {
              inside.set(Thread.currentThread());
              while (end.getCount() > 0) {
                Thread.onSpinWait(); // heeds no interrupt
              }
              return 1;
            }))
        .isInstanceOf(TimeLimitExceededException.class);

    assertThat(bulkhead.inFlight()).isEqualTo(1);
    assertThatThrownBy(() -> pipeline.call(() -> 2)).isInstanceOf(BulkheadFullException.class);
    end.countDown();
    Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> bulkhead.inFlight() == 0);
  }

  @Test
  void reportsAnInterruptAndPreservesTheFlag() {
    Pipeline pipeline = Pipeline.builder().timeLimiter(TimeLimiter.of(Duration.ofHours(1))).build();
    Background<Boolean> caller =
        Background.run(() -> {
          try {
            return pipeline.call(() -> {
              calls.incrementAndGet();
              while (!Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
              }
              return false;
            });
          } catch (CallAbandonedException e) {
            return Thread.interrupted();
          }
        });
    Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> calls.get() == 1);

    caller.interrupt();

    assertThat(caller.result()).isTrue();
  }

  @Test
  void guardsShareOneClockReadOnEntry() {
    CircuitBreaker breaker = CircuitBreaker.builder().ticker(clock).build();
    RateLimiter bucket =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(100), 100)).ticker(clock).build();
    Pipeline pipeline =
        Pipeline.builder()
            .retry(retry())
            .rateLimiter(bucket)
            .breaker(breaker)
            .ticker(clock)
            .build();
    long before = clock.reads();

    pipeline.call(() -> 1);

    assertThat(clock.reads() - before).isEqualTo(1);
  }

  /** What Hystrix called a command, in short. */
  @Test
  void combinesBreakerTimeoutIsolationAndFallback() {
    Pipeline isolated =
        Pipeline.builder()
            .breaker(CircuitBreaker.builder().name("stock").countWindow(2).build())
            .timeLimiter(TimeLimiter.of(Duration.ofSeconds(5)))
            .bulkhead(Bulkhead.builder(10).build())
            .build();
    Fallback<Integer> fallback = Fallback.<Integer>builder().toValue(0).build();

    int first = fallback.call(() -> isolated.call(() -> 7));
    int second =
        fallback.call(() ->
            isolated.call(() -> {
              throw new IllegalStateException("down");
            }));

    assertThat(first).isEqualTo(7);
    assertThat(second).isZero();
    assertThat(fallback.degraded()).isEqualTo(1);
  }

  @Seeds(300)
  @Tag("generated")
  void leaksNoPermitsWhicheverCallbackThrows(SeededRandom random) {
    CircuitBreaker breaker =
        CircuitBreaker.builder()
            .countWindow(5)
            .probes(2)
            .openWait(Duration.ofSeconds(1), 1, Duration.ofSeconds(1))
            .ticker(clock)
            .failureIf(e -> {
              if (random.nextInt(4) == 0) {
                throw new IllegalStateException("broken");
              }
              return true;
            })
            .build();
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    RateLimiter bucket =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(5), 5)).ticker(clock).build();
    Pipeline pipeline =
        Pipeline.builder()
            .retry(retry())
            .breaker(breaker)
            .rateLimiter(bucket)
            .bulkhead(bulkhead)
            .ticker(clock)
            .build();

    for (int i = 0; i < 50; i++) {
      clock.advance(random.nextLong(Duration.ofSeconds(1).toNanos()));
      boolean fails = random.nextBoolean();
      try {
        pipeline.call(() -> {
          if (fails) {
            throw new ArithmeticException("planned");
          }
          return 1;
        });
      } catch (ArithmeticException | CallRejectedException expected) {
        assertThat(bulkhead.inFlight()).isZero();
      }
      assertThat(bulkhead.inFlight()).isZero();
      assertThat(breaker.stats().probes()).isZero();
    }
  }

  @Test
  void usesTheQueueOfItsBulkhead() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    Pipeline pipeline = Pipeline.builder().bulkhead(bulkhead).build();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    pipeline.callAsync(() -> first).thenAccept(result -> {});
    CompletableFuture<Integer> second =
        pipeline.callAsync(() -> CompletableFuture.completedFuture(2));
    Background<Integer> blocking;
    assertThat(second).isNotDone();

    first.complete(1);

    assertThat(second.join()).isEqualTo(2);
    bulkhead.tryAcquire();
    blocking = Background.run(() -> pipeline.call(() -> 3));
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> bulkhead.waiting() == 1);
    bulkhead.release();
    assertThat(blocking.result()).isEqualTo(3);
  }

  @Test
  void rejectsInvalidOptions() {
    PipelineBuilder builder = Pipeline.builder();

    assertThatThrownBy(builder::build).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> builder.retry(null)).hasMessage("retry");
    assertThatThrownBy(() -> builder.breaker(null)).hasMessage("breaker");
    assertThatThrownBy(() -> builder.rateLimiter(null)).hasMessage("rateLimiter");
    assertThatThrownBy(() -> builder.timeLimiter(null)).hasMessage("timeLimiter");
    assertThatThrownBy(() -> builder.bulkhead((Bulkhead) null)).hasMessage("bulkhead");
    assertThatThrownBy(() -> builder.ticker(null)).hasMessage("ticker");
    Pipeline pipeline = builder.retry(retry()).build();
    assertThatThrownBy(() -> pipeline.call(null)).hasMessage("call");
    assertThatThrownBy(() -> pipeline.call(null)).hasMessage("call");
  }
}
