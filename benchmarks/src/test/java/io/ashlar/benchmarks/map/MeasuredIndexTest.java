package io.ashlar.benchmarks.map;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All indexes must give the same answers, or their times cannot be compared. */
class MeasuredIndexTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "treemap", "textbook", "hashmap", "linear"})
  void findsKeysAndRanges(String library) {
    MeasuredIndex index = MeasuredIndex.of(library);
    for (long i = 0; i < 10_000; i++) {
      long key = i * 7_919 % 10_000; // Each key once, in a scattered order.
      index.put(key, -key);
    }

    for (long key = 0; key < 9_900; key += 37) {
      assertThat(index.get(key)).isEqualTo(-key);
      assertThat(index.sum(key, key + 100)).isEqualTo(-(100 * key + 4_950));
    }
    assertThat(index.get(10_000L)).isNull();
  }
}
