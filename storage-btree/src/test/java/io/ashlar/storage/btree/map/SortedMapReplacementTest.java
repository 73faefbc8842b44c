package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A program that uses a {@link TreeMap} can use a {@link BPlusTreeMap} instead. */
class SortedMapReplacementTest {

  // Comparators that contradict themselves

  /** Overflows, which makes it one of the most common mistakes with sorted maps. */
  private static final Comparator<Integer> OVERFLOWING = (a, b) -> a - b;

  private static void mixUp(NavigableMap<Integer, Integer> map) {
    SplittableRandom random = new SplittableRandom(3);
    List<Integer> keys = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      keys.add(random.nextInt());
      map.put(keys.get(i), i);
    }
    keys.subList(0, 4_000).forEach(map::remove);
  }

  @Test
  void allOperationsTerminateWithAnInconsistentComparator() {
    NavigableMap<Integer, Integer> map = new BPlusTreeMap<>(OVERFLOWING);
    mixUp(map);
    map.clear();
    assertThat(map.entrySet().iterator().hasNext()).as("an entry after clear()").isFalse();

    mixUp(map);
    while (map.pollFirstEntry() != null) {
      // Until there is none.
    }
    assertThat(map).as("after all were polled").isEmpty();

    mixUp(map);
    while (map.pollLastEntry() != null) {
      // Until none is found.
    }
    mixUp(map);
    map.headMap(0).clear();
    map.tailMap(0).size();
    for (Iterator<Integer> keys = map.descendingKeySet().iterator(); keys.hasNext(); ) {
      if (keys.next() % 3 == 0) {
        keys.remove();
      }
    }
    map.keySet().removeIf(key -> key % 2 == 0);
    map.values().removeIf(value -> value % 2 == 0);
  }

  // Ranges

  /** Counts calls instead of measuring time. */
  private static final class Counting implements Comparator<Integer> {
    private int calls;

    @Override
    public int compare(Integer a, Integer b) {
      calls++;
      return Integer.compare(a, b);
    }
  }

  @Test
  void theFirstElementOfARangeTakesNoLongerInALargeMap() {
    Counting comparator = new Counting();
    NavigableMap<Integer, Integer> map = new BPlusTreeMap<>(comparator);
    for (int i = 0; i < 100_000; i++) {
      map.put(i, i);
    }
    NavigableMap<Integer, Integer> view = map.tailMap(5, true);

    List<Supplier<Object>> first =
        List.of(
            () -> view.entrySet().stream().findFirst(),
            () -> view.keySet().stream().findFirst(),
            () -> view.values().stream().findFirst(),
            () -> view.descendingMap().values().stream().findFirst(),
            () -> view.entrySet().iterator().next(),
            view::isEmpty,
            view.values()::isEmpty);
    for (Supplier<Object> operation : first) {
      comparator.calls = 0;
      operation.get();
      assertThat(comparator.calls).isLessThan(200);
    }
  }

  private static List<UnaryOperator<NavigableMap<Integer, Integer>>> views() {
    List<UnaryOperator<NavigableMap<Integer, Integer>>> views = new ArrayList<>();
    for (int from = 0; from <= 4; from++) {
      for (boolean inclusive : new boolean[] {true, false}) {
        int key = from;
        views.add(map -> map.headMap(key, inclusive));
        views.add(map -> map.tailMap(key, inclusive));
        for (int to = 0; to <= 4; to++) {
          int end = to;
          views.add(map -> map.subMap(key, inclusive, end, !inclusive));
          views.add(map -> map.subMap(key, inclusive, end, inclusive));
        }
      }
    }
    return views;
  }

  private static String show(Supplier<NavigableMap<Integer, Integer>> view) {
    try {
      NavigableMap<Integer, Integer> map = view.get();
      return map + " " + map.descendingMap() + " " + map.size() + " " + map.firstEntry();
    } catch (IllegalArgumentException e) {
      return "rejected";
    }
  }

  @Test
  void viewsOfViewsHaveTheBoundsOfATreeMap() {
    NavigableMap<Integer, Integer> expected = new TreeMap<>();
    NavigableMap<Integer, Integer> map = new BPlusTreeMap<>();
    IntStream.of(1, 2, 3).forEach(key -> expected.put(key, key));
    map.putAll(expected);

    int compared = 0;
    for (UnaryOperator<NavigableMap<Integer, Integer>> outer : views()) {
      if (show(() -> outer.apply(expected)).equals("rejected")) {
        continue;
      }
      for (UnaryOperator<NavigableMap<Integer, Integer>> inner : views()) {
        compared++;
        assertThat(show(() -> inner.apply(outer.apply(map))))
            .isEqualTo(show(() -> inner.apply(outer.apply(expected))));
        assertThat(show(() -> inner.apply(outer.apply(map).descendingMap())))
            .isEqualTo(show(() -> inner.apply(outer.apply(expected).descendingMap())));
      }
    }
    assertThat(compared).isGreaterThan(5_000);
  }

  // Constructors

  /** Guards against this pitfall: constructors are missing that {@code SortedMap} recommends. */
  @Test
  void haveTheConstructorsThatSortedMapRecommends() {
    Map<Integer, String> unsorted = Map.of(2, "b", 1, "a", 3, "c");
    NavigableMap<Integer, String> descending = new TreeMap<>(Comparator.reverseOrder());
    descending.putAll(unsorted);

    assertThat(new BPlusTreeMap<>(unsorted).keySet()).containsExactly(1, 2, 3);
    assertThat(new BPlusTreeMap<>(descending).keySet()).containsExactly(3, 2, 1);
  }
}
