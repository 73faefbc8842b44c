package io.ashlar.storage.log;

import static io.ashlar.storage.log.YieldingWait.LONGEST_PAUSE_NANOS;
import static io.ashlar.storage.log.YieldingWait.MOST_YIELDS;
import static io.ashlar.storage.log.YieldingWait.PAUSE_FACTOR;
import static io.ashlar.storage.log.YieldingWait.SLOW_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
    assertThat(yieldsUntil(NEVER)).isEqualTo(MOST_YIELDS);
    assertThat(yieldsUntil(NEVER)).as("no pause follows").isEqualTo(MOST_YIELDS);
  }

  @Test
  void givesUpWhenTheYieldsTogetherAreSlow() {
    nanosPerYield = SLOW_NANOS / 4;

    assertThat(yieldsUntil(NEVER)).isEqualTo(5);
  }

  @Test
  void pausesAfterAYieldHasGivenAwayATimeSlice() {
    long slice = 2 * SLOW_NANOS;
    nanosPerYield = slice;
    assertThat(yieldsUntil(NEVER)).isOne();
    assertThat(yieldsUntil(NEVER)).isZero();

    now += PAUSE_FACTOR * slice - 1;
    assertThat(yieldsUntil(NEVER)).isZero();
    now++;
    assertThat(yieldsUntil(NEVER)).isOne();
  }

  @Test
  void pausesOnlyBrieflyAfterTheProcessWasStoppedForAnHour() {
    nanosPerYield = TimeUnit.HOURS.toNanos(1);
    wait.until(NEVER);

    now += LONGEST_PAUSE_NANOS;

    assertThat(yieldsUntil(NEVER)).isOne();
  }
}
