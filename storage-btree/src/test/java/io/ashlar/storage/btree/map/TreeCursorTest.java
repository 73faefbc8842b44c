package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TreeCursorTest {

  private static BPlusTreeMap<Integer, Integer> mapOf(int entries) {
    BPlusTreeMap<Integer, Integer> map = new BPlusTreeMap<>();
    for (int key = 0; key < entries; key++) {
      map.put(key, key);
    }
    return map;
  }

  @Test
  void failsWhenTheMapChangesAfterASplitOfItsSpliterator() {
    BPlusTreeMap<Integer, Integer> map = mapOf(1_000);
    Spliterator<Integer> upper = map.keySet().spliterator();
    Spliterator<Integer> lower = upper.trySplit();

    map.headMap(900).clear();

    assertThatThrownBy(() -> upper.tryAdvance(key -> {}))
        .isInstanceOf(ConcurrentModificationException.class);
    assertThatThrownBy(() -> lower.forEachRemaining(key -> {}))
        .isInstanceOf(ConcurrentModificationException.class);
  }

  @Test
  void failsWhenAnActionRemovesUnvisitedEntries() {
    for (int entries : new int[] {2, 20, 64, 500}) {
      BPlusTreeMap<Integer, Integer> map = mapOf(entries);

      assertThatThrownBy(() -> map.forEach((key, value) -> map.remove(entries - 1 - key)))
          .isInstanceOf(ConcurrentModificationException.class);
    }
  }

  @Test
  void iteratorStaysConsistentWhenTheComparatorThrowsDuringRemove() {
    for (int comparisons = 0; comparisons < 12; comparisons++) {
      int[] left = {Integer.MAX_VALUE};
      Comparator<Integer> tired =
          (one, other) -> {
            if (left[0]-- == 0) {
              throw new ArithmeticException("tired");
            }
            return one.compareTo(other);
          };
      BPlusTreeMap<Integer, Integer> map =
          BPlusTreeMap.builder().order(3).leafCapacity(2).build(tired);
      map.putAll(mapOf(20));
      TreeSet<Integer> expected = new TreeSet<>(map.keySet());
      Iterator<Integer> keys = map.keySet().iterator();
      int first = keys.next();

      left[0] = comparisons;
      try {
        keys.remove();
        expected.remove(first);
      } catch (ArithmeticException e) {
        assertThat(e).hasMessage("tired");
      }
      left[0] = Integer.MAX_VALUE;

      List<Integer> rest = new ArrayList<>();
      keys.forEachRemaining(rest::add);
      assertThat(map.keySet()).isEqualTo(expected);
      assertThat(rest).hasSize(19).startsWith(1).endsWith(19).isSorted();
    }
  }
}
