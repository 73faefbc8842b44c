package io.ashlar.benchmarks.suites.btree;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("jdk")
class IndexConformanceTest {

  @ParameterizedTest
  @ValueSource(
      classes = {
        SortedMaps.Ashlar.class,
        SortedMaps.AshlarCompact.class,
        SortedMaps.RedBlackTree.class,
        SortedMaps.SkipList.class,
        TextbookBTree.class,
        Classroom.HashIndex.class,
        Classroom.LinearScan.class
      })
  void isMetByEveryAdapter(Class<?> adapter) {
    assertThatCode(() -> new IndexConformance().check(adapter.getName()))
        .doesNotThrowAnyException();
  }

  @Test
  void isNotMetByAnIndexThatLeavesOutTheFirstOfARange() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> new IndexConformance().check(LeavesOutTheFirst.class.getName()))
        .withMessageContaining("LeavesOutTheFirst, filled: the count from");
  }

  /** Right but for a bound. */
  public static final class LeavesOutTheFirst implements IndexSubject {
    private final IndexSubject right = new TextbookBTree();

    @Override
    public void put(Long key, Long value) {
      right.put(key, value);
    }

    @Override
    public @Nullable Long get(Long key) {
      return right.get(key);
    }

    @Override
    public void load(SortedMap<Long, Long> entries) {
      right.load(entries);
    }

    @Override
    public long sum() {
      return right.sum();
    }

    @Override
    public long sum(Long from, Long to) {
      return right.sum(from, to);
    }

    @Override
    public int count(Long from, Long to) {
      return right.count(from + 1, to);
    }

    @Override
    public Object index() {
      return right.index();
    }
  }
}
