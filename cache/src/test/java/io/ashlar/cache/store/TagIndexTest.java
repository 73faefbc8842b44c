package io.ashlar.cache.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.table.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TagIndexTest {

  /**
   * Half of the entries have a tag in common, and each has one of its own. Red when one removal
   * searches all lists, under the lock of the cache.
   */
  @Test
  void oneRemovalDropsABoundedNumberOfReferences() {
    TagIndex<Integer, Integer> index = new TagIndex<>();
    List<Entry<Integer, Integer>> entries = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      entries.add(new Entry<>(i, i, i));
      index.add(entries.get(i), i % 2 == 0 ? Set.of("even", i) : Set.of(i));
    }
    Collections.shuffle(entries, new Random(1));

    for (int removed = 1; removed <= 9_000; removed++) {
      entries.get(removed - 1).markRemoved();
      long before = index.references();
      index.removed();
      assertThat(before - index.references()).isBetween(0L, (long) TagIndex.CLEANED_AT_ONCE);
      assertThat(index.references()).isLessThan(1_000 + (10_000 - removed) * 3L);
    }
    index.verify();

    assertThat(index.take("even"))
        .containsExactlyInAnyOrderElementsOf(
            entries.subList(9_000, 10_000).stream().filter(e -> e.value() % 2 == 0).toList());
    index.verify();
  }
}
