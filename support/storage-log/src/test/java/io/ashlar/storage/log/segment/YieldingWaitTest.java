package io.ashlar.storage.log.segment;

import static io.ashlar.storage.log.segment.YieldingWait.ENOUGH_FAST_WAITS;
import static io.ashlar.storage.log.segment.YieldingWait.MAX_YIELDS;
import static io.ashlar.storage.log.segment.YieldingWait.SLOW_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Waits in virtual time, which begins shortly before the ticker overflows. */
class YieldingWaitTest {
  private static final BooleanSupplier NEVER = () -> false;

  private long now = Long.MAX_VALUE - 3 * SLOW_NANOS;
  private long nanosPerYield = 1_000;
  private int yields;
  private final YieldingWait wait = new YieldingWait(() -> now, this::yieldOnce);

  private void yieldOnce() {
    yields++;
    now += nanosPerYield;
  }

  private int yieldsUntil(BooleanSupplier condition) {
    yields = 0;
    wait.until(condition);
    return yields;
  }

  @Test
  void endsAsSoonAsTheConditionHolds() {
    assertThat(yieldsUntil(() -> true)).isZero();
    assertThat(yieldsUntil(() -> yields == 3)).isEqualTo(3);
  }

  @Test
  void givesUpAfterALimitedNumberOfYields() {
    assertThat(yieldsUntil(NEVER)).isEqualTo(MAX_YIELDS);
    assertThat(yieldsUntil(NEVER)).as("no pause follows").isEqualTo(MAX_YIELDS);
  }

  @Test
  void givesUpWhenTheYieldsTogetherAreSlow() {
    nanosPerYield = SLOW_NANOS / 4;

    assertThat(yieldsUntil(NEVER)).isEqualTo(5);
  }

  /** Loses a time slice, and returns the milliseconds until a wait yields again. */
  private long pauseAfterASlowYield() {
    nanosPerYield = 3 * SLOW_NANOS;
    assertThat(yieldsUntil(NEVER)).isOne();
    nanosPerYield = 0;
    long millis = 0;
    for (; yieldsUntil(NEVER) == 0; millis++) {
      now += TimeUnit.MILLISECONDS.toNanos(1);
    }
    return millis;
  }

  /**
   * Guards against this pitfall: waiting threads yield on a busy machine, and each sync takes a
   * time slice.
   */
  @Test
  void backsOffWhileYieldsAreSlow() {
    assertThat(LongStream.generate(this::pauseAfterASlowYield).limit(9))
        .containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 1_000L, 1_000L);
  }

  @Test
  void toleratesOneSlowWaitAmongManyFastOnes() {
    assertThat(pauseAfterASlowYield()).isEqualTo(10);
    assertThat(pauseAfterASlowYield()).isEqualTo(20);

    for (int i = 0; i < ENOUGH_FAST_WAITS; i++) {
      wait.until(NEVER);
    }

    assertThat(pauseAfterASlowYield()).isZero();
    assertThat(pauseAfterASlowYield()).as("the next one in a row").isEqualTo(10);
  }

  @Test
  void twoWaitsThatAreDelayedTogetherBeginOnePause() {
    nanosPerYield = 3 * SLOW_NANOS;
    wait.until(() -> yieldsUntil(NEVER) == 0); // The inner wait stands for another thread.

    now += TimeUnit.MILLISECONDS.toNanos(10);

    assertThat(yieldsUntil(NEVER)).isOne();
  }
}
