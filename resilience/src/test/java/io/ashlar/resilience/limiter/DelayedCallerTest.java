package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A caller reads the clock, and reaches the limiter only after later callers have been served. */
class DelayedCallerTest {
  private static final long SECOND = 1_000_000_000;

  private final SingleLimiter limiter =
      new SingleLimiter(
          "line",
          Limit.leakyBucket(Rate.perSecond(1), 2),
          new PermitWaitStrategy(() -> 0, nanos -> {}),
          null);

  @Test
  void permitsThatWereGrantedMeanwhileDoNotFillTheQueue() {
    assertThat(limiter.take(caller(1), 10 * SECOND)).isZero();
    assertThat(limiter.take(caller(2), 10 * SECOND)).isEqualTo(SECOND);
    Waiter delayed = caller(3);

    assertThat(limiter.request(1, 0)).isEqualTo(2 * SECOND);
    assertThat(limiter.take(delayed, 0)).isEqualTo(2 * SECOND);
    assertThat(delayed.sleepNanos).isNotEqualTo(PermitWaitStrategy.LINE_FULL);
  }

  private Waiter caller(long number) {
    return new Waiter(limiter, number, 1) {
      @Override
      void wake() {}
    };
  }
}
