package io.ashlar.benchmarks.suites.btree;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongIndexConformanceTest {

  @ParameterizedTest
  @ValueSource(classes = {LongIndex.Ashlar.class, LongIndex.Avl.class})
  void isMetByEveryAdapter(Class<?> adapter) {
    assertThatCode(() -> new LongIndexConformance().check(adapter.getName()))
        .doesNotThrowAnyException();
  }

  @Test
  void isNotMetByAnIndexThatKeepsTheFirstValueOfAKey() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> new LongIndexConformance().check(KeepsTheFirst.class.getName()))
        .withMessageContaining("KeepsTheFirst: value of ");
  }

  /** Right but for a key that comes again. */
  public static final class KeepsTheFirst implements LongIndex {
    private final Map<Long, Long> map = new HashMap<>();

    @Override
    public void put(long key, long value) {
      map.putIfAbsent(key, value);
    }

    @Override
    public long get(long key) {
      return map.getOrDefault(key, 0L);
    }

    @Override
    public Object index() {
      return map;
    }
  }
}
