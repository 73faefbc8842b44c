package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.protocol.Quorum;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a majority has reached. */
class QuorumTest {
  @ParameterizedTest
  @CsvSource({
    "7, 7",
    "7 3, 3",
    "100 101 99, 100",
    "5 5 1, 5",
    "0 0 9, 0",
    "4 3 2 1, 2",
    "1 9 5 7 3, 5"
  })
  void isTheMedianRoundedDown(String reached, long agreed) {
    long[] numbers =
        java.util.Arrays.stream(reached.split(" ")).mapToLong(Long::parseLong).toArray();

    assertThat(new Quorum(Cores.voters(numbers.length)).agreed(id -> numbers[id - 1]))
        .isEqualTo(agreed);
  }
}
