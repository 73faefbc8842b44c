package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.map.counted.EntryLeaf;
import io.ashlar.storage.btree.map.counted.InnerNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each invariant is broken by hand: a check that finds nothing would prove nothing. */
class TreeVerifierTest {
  private BPlusTreeMap<Integer, Integer> map;
  private InnerNode root;
  private EntryLeaf first;

  @BeforeEach
  void makeThreeLevels() {
    map = BPlusTreeMap.builder().order(4).leafCapacity(4).splitInTheMiddle().build();
    for (int key = 0; key < 40; key += 2) {
      map.put(key, key);
    }
    root = (InnerNode) map.tree.root;
    first = (EntryLeaf) map.tree.placeAt(0).leaf();
    assertThatCode(map::verify).doesNotThrowAnyException();
  }

  private void assertBroken(String invariant) {
    assertThatThrownBy(map::verify)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("invariant '" + invariant + "' is broken");
  }

  private void change(int index, Integer key) {
    first.pairs[2 * index] = key;
    first.prefixes[index] = key;
  }

  @Test
  void findsKeysOutOfOrder() {
    change(1, -1);

    assertBroken("order");
  }

  @Test
  void findsKeysBeyondTheirSeparators() {
    change(first.size - 1, 1_000);

    assertBroken("range");
  }

  @Test
  void findsKeysBelowTheirSeparators() {
    first = (EntryLeaf) first.next;
    change(0, -1);

    assertBroken("range");
  }

  @Test
  void findsAPrefixThatDoesNotMatchItsKey() {
    first.prefixes[0]--;

    assertBroken("prefix");
  }

  @Test
  void findsNodesThatAreTooEmpty() {
    first.remove(0, first.size - 1);

    assertBroken("fill");
  }

  @Test
  void findsLeavesAtDifferentDepths() {
    map.tree.height++;

    assertBroken("depth");
  }

  @Test
  void findsWrongCounts() {
    root.counts[0]++;

    assertBroken("count");
  }

  @Test
  void findsAWrongSize() {
    map.tree.size++;

    assertBroken("count");
  }

  @Test
  void findsLostLinksBetweenLeaves() {
    first.next.previous = null;

    assertBroken("links");
  }

  @Test
  void findsAWrongLastLeaf() {
    map.tree.last = first;

    assertBroken("links");
  }

  @Test
  void findsReferencesLeftBehind() {
    first.pairs[first.pairs.length - 1] = "removed long ago";

    assertBroken("leftover");
  }
}
