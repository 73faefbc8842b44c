package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.picture.NodeShape;
import io.ashlar.storage.btree.picture.TreeStep;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The classic mistakes of B+trees, each with the test that finds it: every one has been seen to
 * fail under a break of one line, such as a separator not renewed after a borrow, or a merged leaf
 * not unlinked.
 */
class BPlusTreeMapPitfallsTest {

  private static BPlusTreeMap<Integer, Integer> textbookTree(int order, int entries) {
    BPlusTreeMap<Integer, Integer> map =
        BPlusTreeMap.builder().order(order).leafCapacity(order - 1).splitInTheMiddle().build();
    for (int key = 0; key < entries; key++) {
      map.put(key, key);
    }
    return map;
  }

  private static List<NodeShape> nodes(BPlusTreeMap<?, ?> map) {
    List<NodeShape> nodes = new ArrayList<>(List.of(map.shape().root()));
    for (int i = 0; i < nodes.size(); i++) {
      nodes.addAll(nodes.get(i).children());
    }
    return nodes;
  }

  /** Guards against this pitfall: an inner node is split and keeps its separator. */
  @Test
  void innerSplitMovesItsSeparatorUp() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(4, 200);

    assertThat(nodes(map).stream().filter(node -> !node.leaf()).flatMap(n -> n.keys().stream()))
        .doesNotHaveDuplicates();
  }

  /** Guards against this pitfall: the separator above is stale after a borrow. */
  @Test
  void borrowUpdatesTheParentSeparator() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(5, 6);
    List<TreeStep.Kind> steps = new ArrayList<>();
    map.onStep(step -> steps.add(step.kind()));

    map.remove(0);

    assertThat(steps).containsExactly(TreeStep.Kind.BORROW);
    assertThat(map.shape().root().keys()).containsExactly("3");
    assertThat(map.keySet()).allMatch(map::containsKey).hasSize(5);
  }

  /** Guards against this pitfall: a leaf links to a dead node. */
  @Test
  void leavesNeverLinkToARemovedNode() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(4, 100);

    for (int key = 0; key < 100; key += 3) {
      map.remove(key);
    }

    List<NodeShape> leaves = nodes(map).stream().filter(NodeShape::leaf).toList();
    for (int i = 0; i < leaves.size(); i++) {
      int next = i + 1 < leaves.size() ? leaves.get(i + 1).id() : 0;
      assertThat(leaves.get(i).next()).isEqualTo(next);
    }
  }

  /** Guards against this pitfall: a root with one child. */
  @Test
  void rootWithOneChildIsCollapsed() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(3, 50);

    for (int key = 0; key < 50; key++) {
      map.remove(key);

      NodeShape root = map.shape().root();
      assertThat(root.leaf() || root.children().size() >= 2).isTrue();
    }
    assertThat(map.shape().height()).isEqualTo(1);
  }

  /** Guards against this pitfall: half of an odd number, rounded down. */
  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = {3, 4, 5, 6, 7, 8})
  @Tag("long")
  void evenAndOddOrdersAtMinimumFill(int order) {
    BPlusTreeMap<Integer, Integer> map = textbookTree(order, 300);
    List<Integer> keys = new ArrayList<>(map.keySet());
    Collections.shuffle(keys, new Random(order));

    for (Integer key : keys) {
      map.remove(key);

      for (NodeShape node : nodes(map)) {
        if (node.id() != map.shape().root().id()) {
          int items = node.leaf() ? node.keys().size() : node.children().size();
          int most = node.leaf() ? order - 1 : order;
          assertThat(items).isBetween((most + 1) / 2, most);
        }
      }
    }
  }

  /** Guards against this pitfall: {@code <} for {@code <=} at a separator that is a key, too. */
  @Test
  void findsAKeyThatEqualsASeparator() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(3, 40);

    for (int key = 0; key < 40; key++) {
      assertThat(map.remove(key)).isEqualTo(key);
      assertThat(map.put(key, -key)).isNull();
      assertThat(map.get(key)).isEqualTo(-key);
      map.verify();
    }
  }

  /** Guards against this pitfall: references left behind by a split or a removal, which leak. */
  @Test
  void splitsAndDeletesLeaveNoStaleReferences() {
    BPlusTreeMap<Integer, Object> map = BPlusTreeMap.builder().leafCapacity(8).build();
    List<WeakReference<Object>> values = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Object value = new Object();
      values.add(new WeakReference<>(value));
      map.put(i * 37 % 101, value);
    }

    map.keySet().removeIf(key -> key != 0);
    System.gc();

    assertThat(values).filteredOn(value -> value.get() != null).hasSize(1);
    map.verify();
  }

  /** Guards against this pitfall: half-full leaves after an ascending load. */
  @Test
  void ascendingLoadFillsItsLeaves() {
    BPlusTreeMap<Integer, Integer> map = new BPlusTreeMap<>();
    for (int key = 0; key < 64 * 100; key++) {
      map.put(key, key);
    }

    assertThat(nodes(map)).filteredOn(NodeShape::leaf).hasSize(100);
    assertThat(nodes(textbookTree(64, 6_400))).filteredOn(NodeShape::leaf).hasSizeGreaterThan(190);
  }

  /** Guards against this pitfall: key prefixes with the wrong sign. */
  @Test
  void prefixesPreserveOrderAcrossTheSignBit() {
    assertOrdered(Integer.MIN_VALUE, -1, 0, 1, Integer.MAX_VALUE);
    assertOrdered(Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE);
    assertOrdered(
        Double.NEGATIVE_INFINITY,
        -1.5,
        -Double.MIN_VALUE,
        -0.0,
        0.0,
        1.5,
        Double.MAX_VALUE,
        Double.NaN);
    assertOrdered(
        "", "\u0000", "a", "\u7fff", "\u8000", "\uffff", "\uffff\uffff\uffff\uffff\uffff");
    assertOrdered(new UUID(Long.MIN_VALUE, 5), new UUID(-1, -1), new UUID(-1, 0), new UUID(7, 0));
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // handed on to be read
  private static <K extends Comparable<K>> void assertOrdered(K... ascending) {
    BPlusTreeMap<K, Integer> map = BPlusTreeMap.builder().order(3).leafCapacity(2).build();
    for (int i = ascending.length - 1; i >= 0; i--) {
      map.put(ascending[i], i);
    }

    assertThat(map.keySet()).containsExactly(ascending);
    assertThat(new TreeMap<>(map)).isEqualTo(map);
    assertThat(IntStream.range(0, ascending.length)).allMatch(i -> map.get(ascending[i]) == i);
    map.verify();
  }

  @Test
  void byteArraysAreComparedAsUnsigned() {
    BPlusTreeMap<byte[], String> map =
        BPlusTreeMap.builder().build(BPlusTreeMapBuilder.unsignedBytes());
    map.put(new byte[] {(byte) 0x80}, "80");
    map.put(new byte[] {0x7f}, "7f");
    map.put(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9}, "longer than a head");

    assertThat(map.values()).containsExactly("longer than a head", "7f", "80");
    assertThat(map.get(new byte[] {0x7f})).isEqualTo("7f");
    map.verify();
  }

  /** Guards against this pitfall: equal key prefixes of keys of different length. */
  @Test
  void distinguishesKeysWithEqualPrefixesAndDifferentLengths() {
    BPlusTreeMap<byte[], Integer> bytes =
        BPlusTreeMap.builder().build(BPlusTreeMapBuilder.unsignedBytes());
    for (int length = 12; length >= 0; length--) {
      bytes.put(new byte[length], length);
    }
    assertOrdered("ab", "ab\u0000", "ab\u0000\u0000", "ab\u0000\u0000\u0000", "abcd", "abcde");

    assertThat(bytes.values()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
  }

  /** Guards against this pitfall: an iterator is parked on a leaf that is merged. */
  @Test
  void iteratorContinuesAfterItsLeafIsMerged() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(4, 60);
    List<Integer> seen = new ArrayList<>();

    for (Iterator<Integer> keys = map.keySet().iterator(); keys.hasNext(); ) {
      int key = keys.next();
      seen.add(key);
      if (key % 5 != 0) {
        keys.remove();
        map.verify();
      }
    }

    assertThat(seen).hasSize(60).isSorted().doesNotHaveDuplicates();
    assertThat(map.keySet()).containsExactly(0, 5, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55);
  }

  /** Guards against this pitfall: a view forgets its bounds when leaves are split. */
  @Test
  void viewKeepsItsBoundsAfterASplit() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(3, 0);
    NavigableMap<Integer, Integer> view = map.subMap(10, true, 20, false);

    for (int key = 0; key < 100; key++) {
      map.put(key, key);
    }

    assertThat(view.keySet()).containsExactly(10, 11, 12, 13, 14, 15, 16, 17, 18, 19);
    assertThat(view.lastKey()).isEqualTo(19);
    assertThatThrownBy(() -> view.put(20, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("20");
  }

  /**
   * Guards against this pitfall: {@code entry.setValue} after a split, or after the entry is gone.
   */
  @Test
  void setValueWritesThroughAfterASplit() {
    BPlusTreeMap<Integer, String> map = BPlusTreeMap.builder().leafCapacity(4).build();
    for (int key = 0; key < 40; key += 10) {
      map.put(key, "old");
    }
    List<Map.Entry<Integer, String>> entries = new ArrayList<>(map.entrySet());

    map.put(5, "splits the leaf");
    entries.forEach(entry -> entry.setValue("new " + entry.getKey()));

    assertThat(map.values())
        .containsExactly("new 0", "splits the leaf", "new 10", "new 20", "new 30");
  }

  @Test
  void setValueFailsAfterTheEntryWasRemoved() {
    BPlusTreeMap<Integer, String> map = new BPlusTreeMap<>();
    map.put(1, "old");
    Map.Entry<Integer, String> entry = map.entrySet().iterator().next();
    map.clear();

    assertThatThrownBy(() -> entry.setValue("new"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("1");
  }

  /**
   * Guards against this pitfall: a comparator that throws, or is inconsistent with {@code equals}.
   */
  @Test
  void throwingComparatorLeavesTheMapUnchanged() {
    int[] comparisonsLeft = {Integer.MAX_VALUE};
    Comparator<Integer> tired =
        (left, right) -> {
          if (comparisonsLeft[0]-- == 0) {
            throw new ArithmeticException("tired");
          }
          return left.compareTo(right);
        };
    BPlusTreeMap<Integer, Integer> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).build(tired);
    for (int key = 0; key < 20; key += 2) {
      map.put(key, key);
    }

    int failures = 0;
    for (boolean failed = true; failed; failures++) {
      comparisonsLeft[0] = failures;
      try {
        map.put(7, 7);
        failed = false;
      } catch (ArithmeticException e) {
        comparisonsLeft[0] = Integer.MAX_VALUE;
        map.verify();
        assertThat(map).hasSize(10);
      }
    }

    assertThat(failures).as("one for each comparison on the way down").isGreaterThan(4);
    assertThat(map).hasSize(11);
  }

  @Test
  void comparatorInconsistentWithEquals() {
    BPlusTreeMap<BigDecimal, String> map = new BPlusTreeMap<>();

    map.put(new BigDecimal("1.0"), "first");
    map.put(new BigDecimal("1.00"), "second");

    assertThat(map).hasSize(1);
    assertThat(map.get(new BigDecimal("1"))).isEqualTo("second");
    assertThat(map.firstKey()).isEqualTo(new BigDecimal("1.0"));
  }

  /** Guards against this pitfall: null keys and values. */
  @Test
  void nullKeysAndValues() {
    BPlusTreeMap<String, String> natural = new BPlusTreeMap<>();
    assertThatThrownBy(() -> natural.put(null, "")).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> natural.get(null)).isInstanceOf(NullPointerException.class);
    natural.put("a", null);
    assertThatThrownBy(() -> natural.put(null, "")).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> natural.remove(null)).isInstanceOf(NullPointerException.class);

    BPlusTreeMap<String, String> lenient =
        BPlusTreeMap.builder()
            .leafCapacity(2)
            .build(Comparator.nullsFirst(Comparator.naturalOrder()));
    for (String key : new String[] {"b", "a", null, "c", "d"}) {
      lenient.put(key, key);
    }

    assertThat(natural).containsEntry("a", null).hasSize(1);
    assertThat(lenient.keySet()).containsExactly(null, "a", "b", "c", "d");
    assertThat(lenient.remove(null)).isNull();
    assertThat(lenient).hasSize(4);
    lenient.verify();
  }

  @Test
  void emptiedMapAcceptsKeysOfAnotherClass() {
    BPlusTreeMap<Object, Integer> map = new BPlusTreeMap<>();
    map.put(1, 1);
    map.remove(1);

    assertThat(map.get("one")).isNull();
    map.put("one", 1);

    assertThat(map).containsOnlyKeys("one");
  }

  /** Guards against this pitfall: removals that shrink a tall tree. */
  @Test
  void deepTreeStaysValidWhenAlmostAllKeysAreRemoved() {
    BPlusTreeMap<Integer, Integer> map = textbookTree(3, 20_000);
    assertThat(map.shape().height()).isGreaterThan(12);
    Set<Integer> kept = new HashSet<>(List.of(0, 9_999, 19_999));

    for (int key = 0; key < 20_000; key++) {
      if (!kept.contains(key)) {
        map.remove(key);
      }
    }

    assertThat(map.keySet()).containsExactly(0, 9_999, 19_999);
    map.verify();
  }
}
