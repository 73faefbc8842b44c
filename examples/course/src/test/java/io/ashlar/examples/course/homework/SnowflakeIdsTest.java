package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnowflakeIdsTest {
  private final SnowflakeIds ids = new SnowflakeIds(6);

  private static String fields(long id) {
    return "millisecond %d, worker %d, sequence %d"
        .formatted(id >>> 22, (id >>> 12) % 1_024, id % 4_096);
  }

  @Test
  void packsTimeWorkerAndSequence() {
    assertThat(fields(ids.next(5_000))).isEqualTo("millisecond 5000, worker 6, sequence 0");
    assertThat(fields(ids.next(5_000))).isEqualTo("millisecond 5000, worker 6, sequence 1");
    assertThat(fields(ids.next(5_009))).isEqualTo("millisecond 5009, worker 6, sequence 0");
  }

  @Test
  void keepsIncreasingWhenTheClockGoesBack() {
    ids.next(5_000);

    assertThat(fields(ids.next(4_990)))
        .as("The clock went back, and the ids of that time may already be in use")
        .isEqualTo("millisecond 5000, worker 6, sequence 1");
  }

  @Test
  void movesOnWhenTheSequenceIsUsedUp() {
    for (int i = 0; i < 4_096; i++) {
      ids.next(5_000);
    }

    assertThat(fields(ids.next(5_000)))
        .as("Twelve bits hold only 4,096 sequence numbers")
        .isEqualTo("millisecond 5001, worker 6, sequence 0");
    assertThat(fields(ids.next(5_001))).isEqualTo("millisecond 5001, worker 6, sequence 1");
  }

  @Test
  void usesAllBitsOfEachField() {
    SnowflakeIds last = new SnowflakeIds(1_023);
    long millis = (1L << 41) - 1;

    for (int sequence = 0; sequence < 4_096; sequence++) {
      assertThat(fields(last.next(millis)))
          .isEqualTo("millisecond " + millis + ", worker 1023, sequence " + sequence);
    }
  }

  @Test
  void keepsIncreasingWhileTheClockStaysBehind() {
    long previous = ids.next(5_000);

    for (int i = 0; i < 10_000; i++) {
      long id = ids.next(4_000 + i / 10);
      assertThat(id)
          .withFailMessage(
              "With a clock that is behind, %s followed %s.", fields(id), fields(previous))
          .isGreaterThan(previous);
      previous = id;
    }
    assertThat(fields(previous))
        .as("10,001 ids need three milliseconds")
        .isEqualTo("millisecond 5002, worker 6, sequence 1808");
  }
}
