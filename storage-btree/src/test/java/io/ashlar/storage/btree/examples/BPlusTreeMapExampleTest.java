package io.ashlar.storage.btree.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.storage.btree.picture.NodeShape;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The most common uses of the in-memory map. */
class BPlusTreeMapExampleTest {

  @Test
  void countsARangeAndFindsAnEntryByItsRank() {
    // snippet: count
    BPlusTreeMap<Integer, String> finishers = new BPlusTreeMap<>();
    finishers.put(310, "Ann"); // seconds
    finishers.put(290, "Bob");
    finishers.put(450, "Cem");
    int before400 = finishers.countRange(0, 400); // 2
    String median = finishers.select(finishers.size() / 2).getValue(); // "Ann"
    // end

    assertThat(before400).isEqualTo(2);
    assertThat(median).isEqualTo("Ann");
    assertThat(finishers.rank(450)).isEqualTo(2);
  }

  @Test
  void bulkLoadLeavesSpaceForLaterInserts() {
    BPlusTreeMap<Integer, String> map = BPlusTreeMap.builder().leafCapacity(10).build();

    map.bulkLoad(ascending(90), 0.9); // A tenth of each leaf stays free.

    assertThat(map.shape().root().children()).hasSize(10).allMatch(leaf -> leaf.fill() == 0.9);
  }

  @Test
  void deletesRanges() {
    SortedMap<Integer, Integer> sorted = new TreeMap<>();
    for (int key = 0; key < 10_000; key++) {
      sorted.put(key, -key);
    }
    BPlusTreeMap<Integer, Integer> map = BPlusTreeMap.builder().compact().build();
    map.bulkLoad(sorted.entrySet(), 0.9);

    map.deleteRange(1_000, 9_000);
    map.headMap(500).clear();

    sorted.subMap(1_000, 9_000).clear();
    sorted.headMap(500).clear();
    assertThat(map).isEqualTo(sorted).hasSize(1_500);
    map.verify();
  }

  /** The exercise of many courses; splits in the middle, at most two keys a leaf. */
  @Test
  void buildsTheTextbookTreeOfOrderThree() {
    BPlusTreeMap<Integer, Integer> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();

    for (int key = 1; key <= 15; key += 2) {
      map.put(key, key);
    }

    NodeShape root = map.shape().root();
    assertThat(root.keys()).containsExactly("5", "9");
    assertThat(root.children())
        .extracting(NodeShape::keys)
        .containsExactly(List.of("3"), List.of("7"), List.of("11", "13"));
    assertThat(root.children().stream().flatMap(inner -> inner.children().stream()))
        .extracting(NodeShape::keys)
        .containsExactly(
            List.of("1"),
            List.of("3"),
            List.of("5"),
            List.of("7"),
            List.of("9"),
            List.of("11"),
            List.of("13", "15"));
  }

  /**
   * 20 children, 20 grandchildren each, 19 entries in each of those. With order 200, the same three
   * levels hold almost eight million entries.
   */
  @Test
  void growsAFourthLevelOnlyWhenThreeAreFull() {
    int records = 20 * 20 * 19;
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(20).leafCapacity(19).compact().build();

    map.bulkLoad(ascending(records), 1);

    assertThat(map).hasSize(7_600);
    assertThat(map.shape().height()).isEqualTo(3);
    map.put(records, "one more");
    assertThat(map.shape().height()).isEqualTo(4);
  }

  /** A search descends the tree, whereas a scan compares half of the records on average. */
  @Test
  void findsOneOfAMillionRecordsWithTwentyComparisonsInsteadOfHalfAMillion() {
    int[] comparisons = {0};
    Comparator<Integer> counting =
        (left, right) -> {
          comparisons[0]++;
          return left.compareTo(right);
        };
    BPlusTreeMap<Integer, String> map = BPlusTreeMap.builder().build(counting);
    map.bulkLoad(ascending(1_000_000), 1);

    comparisons[0] = 0;
    String found = map.get(500_000);
    int searched = comparisons[0];
    comparisons[0] = 0;
    String scanned = null;
    for (Map.Entry<Integer, String> entry : map.entrySet()) {
      if (counting.compare(entry.getKey(), 500_000) == 0) {
        scanned = entry.getValue();
        break;
      }
    }

    assertThat(found).isEqualTo(scanned).isEqualTo("record");
    assertThat(searched).isPositive().isLessThanOrEqualTo(23);
    assertThat(comparisons[0]).isEqualTo(500_001);
  }

  static Iterable<Map.Entry<Integer, String>> ascending(int count) {
    return () -> IntStream.range(0, count).mapToObj(key -> Map.entry(key, "record")).iterator();
  }
}
