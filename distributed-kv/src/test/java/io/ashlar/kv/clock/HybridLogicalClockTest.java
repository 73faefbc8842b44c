package io.ashlar.kv.clock;

import static io.ashlar.kv.clock.HybridLogicalClock.timestamp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class HybridLogicalClockTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();

  private long millis = 1_000;
  private final InstantSource wall = () -> Instant.ofEpochMilli(millis);
  private final HybridLogicalClock clock = new HybridLogicalClock(wall, Duration.ofMillis(500));

  @Test
  void timestampsFollowTheTimeOfDayAndCountWithinAMillisecond() {
    assertThat(clock.next()).isEqualTo(timestamp(1_000, 0));
    assertThat(clock.next()).isEqualTo(timestamp(1_000, 1));

    millis = 1_001;

    assertThat(clock.next()).isEqualTo(timestamp(1_001, 0));
  }

  /** The receive rule of the paper's figure 5, case by case. */
  @Test
  void nextTimestampIsGreaterThanAnObservedOne() {
    assertThat(clock.observe(timestamp(1_010, 7))).isTrue();
    assertThat(clock.next()).isEqualTo(timestamp(1_010, 8));

    assertThat(clock.observe(timestamp(1_010, 3))).isTrue();
    assertThat(clock.next()).isEqualTo(timestamp(1_010, 9));

    millis = 1_020;
    assertThat(clock.observe(timestamp(1_015, 0))).isTrue();
    assertThat(clock.next()).isEqualTo(timestamp(1_020, 0));
  }

  @Test
  void timestampFromTheFutureIsRejectedAndDoesNotMoveTheClock() {
    assertThat(clock.observe(timestamp(1_000 + HOUR, 0))).isFalse();
    assertThat(clock.observe(timestamp(1_501, 0))).isFalse();
    assertThat(clock.next()).isEqualTo(timestamp(1_000, 0));
  }

  @Test
  void timestampsGrowWhenTheTimeOfDayGoesBackAnHour() {
    millis += HOUR;
    long before = clock.next();

    millis -= HOUR;

    assertThat(clock.next()).isEqualTo(before + 1);
  }

  /** What was stored before is observed first, as a node does when it opens its store. */
  @Test
  void timestampsGrowAfterARestartWithAnEarlierTimeOfDay() {
    long before = clock.next();
    millis -= HOUR;

    HybridLogicalClock restarted = new HybridLogicalClock(wall, Duration.ofMillis(500));
    restarted.restore(before);

    assertThat(restarted.next()).isEqualTo(before + 1);
  }

  @Test
  void fullCounterCarriesOverIntoTheMilliseconds() {
    assertThat(clock.observe(timestamp(1_000, 65_535))).isTrue();

    assertThat(clock.next()).isEqualTo(timestamp(1_001, 0));
  }

  @Test
  void timestampsAreComparedAsUnsigned() {
    millis = Instant.parse("7000-01-01T00:00:00Z").toEpochMilli();
    long late = clock.next();

    assertThat(late).isNegative();
    assertThat(clock.observe(timestamp(2_000, 0))).isTrue();
    assertThat(clock.next()).isEqualTo(late + 1);
    assertThat(HybridLogicalClock.millis(late)).isEqualTo(millis);
  }

  @Test
  void maximumTimestampDoesNotWrapAround() {
    clock.restore(-1);

    assertThatThrownBy(clock::next)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("no timestamp is left");
  }

  @Test
  void timestampsHaveAReadableForm() {
    assertThat(HybridLogicalClock.toString(timestamp(123, 2)))
        .isEqualTo("1970-01-01T00:00:00.123Z+2");
    assertThat(HybridLogicalClock.counter(timestamp(123, 2))).isEqualTo(2);
    assertThat(clock).hasToString("HybridLogicalClock[1970-01-01T00:00:00Z+0]");
  }

  @Test
  void argumentsOutOfRangeAreRejected() {
    assertThatThrownBy(() -> timestamp(0, 65_536)).hasMessageContaining("counter=65536");
    assertThatThrownBy(() -> new HybridLogicalClock(wall, Duration.ofMillis(-1)))
        .hasMessageContaining("maxSkew=PT-0.001S");
    assertThat(timestamp(-5, 0)).isZero();
  }
}
