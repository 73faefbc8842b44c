package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

/** The codecs for numbers restore each value, and their bytes sort like the values. */
@Tag("generated")
class StorageCodecTest {
  @Seeds(1)
  void numbersKeepTheirOrder(SeededRandom random) {
    check(
        StorageCodec.ints(), random::nextInt, List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE));
    check(StorageCodec.longs(), random::nextLong, List.of(Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE));
    check(
        StorageCodec.doubles(),
        () -> Double.longBitsToDouble(random.nextLong()),
        List.of(
            Double.NEGATIVE_INFINITY,
            -Double.MIN_VALUE,
            -0.0,
            0.0,
            Double.POSITIVE_INFINITY,
            Double.NaN));
  }

  private static <T extends Comparable<T>> void check(
      StorageCodec<T> codec, Supplier<T> any, List<T> edges) {
    List<T> values = new ArrayList<>(edges);
    while (values.size() < 1_000) {
      values.add(any.get());
    }

    assertThat(
            values.stream()
                .map(codec::encode)
                .sorted(Arrays::compareUnsigned)
                .map(codec::decode)
                .toList())
        .isEqualTo(values.stream().sorted().toList());
  }
}
