package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every wait of a guard ends although its ticker stands still. */
@Timeout(30)
class FakeTickerTest {
  private static final LongSupplier STOPPED = () -> 0;
  private static final Duration SHORT = Duration.ofMillis(10);

  @Test
  void retryEndsItsBackoff() {
    Retry retry = Retry.builder("a").backoff(Backoff.fixed(SHORT)).ticker(STOPPED).build();
    AtomicInteger attempts = new AtomicInteger();

    retry.run(() -> {
      if (attempts.incrementAndGet() < 3) {
        throw new IllegalStateException("connection reset");
      }
    });

    assertThat(attempts).hasValue(3);
  }

  static Stream<Limit> limits() {
    Rate rate = Rate.of(1, SHORT);
    return Stream.of(Limit.tokenBucket(rate, 1), Limit.slidingLog(rate));
  }

  @ParameterizedTest
  @MethodSource("limits")
  void rateLimiterGrantsTheReservedPermit(Limit limit) {
    RateLimiter limiter =
        RateLimiter.builder(limit).maxWait(Duration.ofSeconds(1)).ticker(STOPPED).build();

    assertThat(limiter.call(() -> 1) + limiter.call(() -> 1)).isEqualTo(2);
    assertThat(limiter.callAsync(() -> CompletableFuture.completedFuture(3)).join()).isEqualTo(3);
  }

  @Test
  void fullBulkheadRejectsAfterItsWait() {
    Bulkhead bulkhead = Bulkhead.builder(1).maxWait(SHORT).ticker(STOPPED).build();
    CompletableFuture<String> holder = bulkhead.callAsync(CompletableFuture<String>::new);

    assertThatThrownBy(() -> bulkhead.run(() -> {})).isInstanceOf(BulkheadFullException.class);
    assertThatThrownBy(bulkhead.callAsync(() -> holder)::join)
        .hasCauseInstanceOf(BulkheadFullException.class);
  }

  @Test
  void timeLimiterGivesUp() {
    TimeLimiter limiter = TimeLimiter.builder(SHORT).ticker(STOPPED).build();

    assertThatThrownBy(() -> limiter.call(new CompletableFuture<String>()::get))
        .isInstanceOf(TimeLimitExceededException.class);
  }
}
