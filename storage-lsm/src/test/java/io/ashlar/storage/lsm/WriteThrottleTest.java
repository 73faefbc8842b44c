package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int MILLISECOND = 1_000_000;

  private long now = 1_000_000_000;
  private final WriteThrottle throttle = new WriteThrottle(() -> now, nanos -> now += nanos);

  /** Makes a byte of background work cost a nanosecond. */
  private void learnTheCost() {
    for (int i = 0; i < 100; i++) {
      flush(throttle);
    }
    throttle.setPressure(0.5);
    throttle.await(MILLISECOND, StallPolicy.block()); // Takes what is left of the time before.
  }

  private void flush(WriteThrottle told) {
    told.begin();
    now += MEGABYTE;
    told.flushed(MEGABYTE);
    told.end();
  }

  /** How long a large write would have to wait for each of its bytes. */
  private double nanosForAByte() {
    throttle.setPressure(0.5);
    int bytes = 1000 * MEGABYTE;
    return catchThrowableOfType(
                WriteStallException.class, () -> throttle.await(bytes, StallPolicy.failFast()))
            .retryAfter()
            .toNanos()
        / (double) bytes;
  }

  private long nanosToWrite(int bytes) {
    long begin = now;
    throttle.await(bytes, StallPolicy.block());
    return now - begin;
  }

  @Test
  void stallsNoWriterWithoutPressure() {
    learnTheCost();
    throttle.setPressure(0);

    assertThat(nanosToWrite(MEGABYTE)).isZero();
  }

  @Test
  void throttlesWritersToTheBackgroundRateAtHalfPressure() {
    learnTheCost();
    throttle.setPressure(0.5);

    assertThat((double) nanosToWrite(MEGABYTE)).isCloseTo(MEGABYTE, within(MEGABYTE / 100.0));
  }

  @Test
  void delayGrowsSmoothlyWithPressure() {
    learnTheCost();
    long last = 0;
    for (double pressure = 0.05; pressure < 1.2; pressure += 0.05) {
      throttle.setPressure(pressure);
      long next = nanosToWrite(10 * MEGABYTE);

      assertThat(next).isGreaterThanOrEqualTo(last);
      last = next;
    }
    assertThat(last).as("still moves at full pressure").isLessThan(60L * 10 * MEGABYTE);
  }

  @Test
  void accumulatesShortDelays() {
    learnTheCost();
    throttle.setPressure(0.5);
    long begin = now;

    int waited = 0;
    for (int i = 0; i < 10_000; i++) {
      waited += nanosToWrite(100) > 0 ? 1 : 0;
    }

    assertThat(waited).isBetween(1, 20);
    assertThat((double) now - begin).isCloseTo(1_000_000, within(100_000.0));
    assertThat(throttle.delayedWrites()).isEqualTo(waited);
    assertThat(throttle.delayedNanos()).isEqualTo(now - begin);
  }

  @Test
  void stallsNoWriterLongerThanThePressureLasts() {
    WriteThrottle[] self = new WriteThrottle[1];
    self[0] =
        new WriteThrottle(
            () -> now,
            nanos -> {
              now += nanos;
              self[0].setPressure(0);
            });
    self[0].setPressure(0.98);
    long begin = now;

    self[0].await(1 << 30, StallPolicy.block());

    assertThat(now - begin).isLessThan(100_000_000);
    self[0].setPressure(0.5);
    self[0].await(MEGABYTE, StallPolicy.block());
    assertThat(now - begin).isLessThan(200_000_000);
  }

  @Test
  void compensatesForOversleeping() {
    WriteThrottle late = new WriteThrottle(() -> now, nanos -> now += nanos + 60_000);
    for (int i = 0; i < 100; i++) {
      flush(late);
    }
    late.setPressure(0.5);
    late.await(MILLISECOND, StallPolicy.block());
    long begin = now;

    for (int i = 0; i < 100_000; i++) {
      late.await(100, StallPolicy.block());
    }

    assertThat((double) now - begin).isCloseTo(10_000_000, within(200_000.0));
  }

  @Test
  void spreadsTheCostOfALongCompactionOverConcurrentWriters() {
    learnTheCost();
    throttle.begin();
    for (int i = 0; i < 100; i++) {
      flush(throttle);
    }
    assertThat(nanosForAByte()).isCloseTo(2, within(0.01));

    throttle.end();
    flush(throttle);

    assertThat(nanosForAByte()).isLessThan(2);
  }

  @Test
  void idleCompactionsBarelyAffectTheCostEstimate() {
    learnTheCost();
    throttle.begin();
    now += 1000L * MEGABYTE;
    throttle.end();

    flush(throttle);

    assertThat(nanosForAByte()).isLessThan(2);
  }

  @Test
  void rejectsAWriteThatWouldWaitTooLong() {
    learnTheCost();
    throttle.setPressure(0.5);
    StallPolicy policy = StallPolicy.maxWait(Duration.ofNanos(MEGABYTE / 2));

    assertThatThrownBy(() -> throttle.await(MEGABYTE, policy))
        .isInstanceOfSatisfying(
            WriteStallException.class,
            e -> assertThat(e.retryAfter()).isBetween(Duration.ofMillis(1), Duration.ofMillis(2)));

    assertThat(nanosToWrite(200_000))
        .as("the rejected write has taken no time")
        .isLessThan(250_000);
  }
}
