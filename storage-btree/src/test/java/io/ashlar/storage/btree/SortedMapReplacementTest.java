package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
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

  /** Red when entries are looked up again by their keys: the test does not end. */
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

  /** Red when a stream begins by counting its elements. */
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

  /** Red when an exclusive end of a view is not allowed as the exclusive end of a view of it. */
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

  // Constructors and serialization

  /**
   * Guards against this pitfall: constructors are missing that {@code SortedMap} recommends, or the
   * map cannot be serialized.
   */
  @Test
  void haveTheConstructorsThatSortedMapRecommends() {
    Map<Integer, String> unsorted = Map.of(2, "b", 1, "a", 3, "c");
    NavigableMap<Integer, String> descending = new TreeMap<>(Comparator.reverseOrder());
    descending.putAll(unsorted);

    assertThat(new BPlusTreeMap<>(unsorted).keySet()).containsExactly(1, 2, 3);
    assertThat(new BPlusTreeMap<>(descending).keySet()).containsExactly(3, 2, 1);
  }

  @SuppressWarnings("unchecked")
  private static <T> T copy(T object) throws IOException, ClassNotFoundException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(object);
    }
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      return (T) in.readObject();
    }
  }

  @Test
  void canBeSerializedWithTheirOrderAndSoCanTheirViews() throws Exception {
    NavigableMap<Integer, Integer> map = new BPlusTreeMap<>(Collections.reverseOrder());
    IntStream.range(0, 1_000).forEach(i -> map.put(i, -i));

    NavigableMap<Integer, Integer> whole = copy(map);
    NavigableMap<Integer, Integer> part = copy(map.headMap(900, false).descendingMap());

    assertThat(whole).hasSameClassAs(map).isEqualTo(map);
    assertThat(whole.firstKey()).isEqualTo(999);
    assertThat(part).hasSameClassAs(map).hasSize(99);
    assertThat(part.firstKey()).isEqualTo(901);
  }

  @Test
  void keepsItsPropertiesWhenItIsSerialized() throws Exception {
    BPlusTreeMap<Integer, Integer> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();
    IntStream.range(0, 20).forEach(i -> map.put(i, i));

    BPlusTreeMap<Integer, Integer> copied = copy(map);

    assertThat(copied.shape().toText()).isEqualTo(map.shape().toText());
  }

  /** The key at the root of the stream still has the id 0 when the map is read. */
  @Test
  void deserializationFailsRatherThanLoseOrMisplaceAKeyThatRefersBackToTheMap() {
    for (int otherId : new int[] {0, 1}) {
      Department department = new Department();
      Employee boss = new Employee(2, department);
      department.staff.put(new Employee(otherId, department), "clerk");
      department.staff.put(boss, "boss");

      assertThatThrownBy(() -> copy(boss))
          .isInstanceOf(InvalidObjectException.class)
          .hasMessageContaining("refer back to the map");
    }
  }

  private static final class Department implements Serializable {
    private static final long serialVersionUID = 1;

    final BPlusTreeMap<Employee, String> staff = new BPlusTreeMap<>();
  }

  private static final class Employee implements Comparable<Employee>, Serializable {
    private static final long serialVersionUID = 1;

    final int id;

    @SuppressWarnings("UnusedVariable") // Serialization follows this reference.
    final Department department;

    Employee(int id, Department department) {
      this.id = id;
      this.department = department;
    }

    @Override
    public int compareTo(Employee other) {
      return Integer.compare(id, other.id);
    }
  }
}
