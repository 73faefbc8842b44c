package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.blink.BLinkNode;
import io.ashlar.storage.btree.blink.BLinkNode.Branch;
import io.ashlar.storage.btree.blink.BLinkNode.Contents;
import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import io.ashlar.storage.btree.blink.BLinkTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What must be true of a {@link BLinkTree} that no thread is changing. */
final class BLinkInvariants {

  /** How full nodes must be. */
  enum Fill {
    /** As after changes by one thread. */
    AT_LEAST_THE_MINIMUM,
    /** As after changes that met each other: a node may be left with little. */
    ANY
  }

  private BLinkInvariants() {}

  static <K, V> void check(BLinkTree<K, V> tree, Fill fill) {
    BLinkNode<K, V> root = tree.root();
    assertThat(root.contents.right()).as("right neighbour of the root").isNull();
    assertThat(root.level == 0 || root.contents.size() > 1).as("root with one child").isTrue();
    List<BLinkNode<K, V>> level = List.of(root);
    while (level.get(0).level > 0) {
      List<BLinkNode<K, V>> below = new ArrayList<>();
      for (BLinkNode<K, V> node : level) {
        Branch<K, V> branch = (Branch<K, V>) node.contents;
        for (int i = 0; i < branch.children; i++) {
          K bound = i == 0 ? branch.low : branch.boundAt(i);
          assertThat(branch.links[i].contents.low).as("bound of a child").isEqualTo(bound);
          below.add(branch.links[i]);
        }
      }
      checkLevel(tree, below, fill);
      level = below;
    }
    long entries = level.stream().mapToLong(node -> node.contents.size()).sum();
    assertThat(tree.size()).as("size").isEqualTo(entries);
  }

  private static <K, V> void checkLevel(
      BLinkTree<K, V> tree, List<BLinkNode<K, V>> level, Fill fill) {
    for (int i = 0; i < level.size(); i++) {
      BLinkNode<K, V> node = level.get(i);
      Contents<K, V> contents = node.contents;
      BLinkNode<K, V> next = i + 1 < level.size() ? level.get(i + 1) : null;
      assertThat(contents.right()).as("right neighbour").isSameAs(next);
      assertThat(contents.size()).as("fill").isLessThanOrEqualTo(tree.capacityAt(node.level));
      if (fill == Fill.AT_LEAST_THE_MINIMUM) {
        assertThat(contents.size()).as("fill").isGreaterThanOrEqualTo(tree.fewestAt(node.level));
      }
      List<@Nullable Object> keys = new ArrayList<>();
      keys.add(contents.low);
      if (contents instanceof Leaf<K, V> leaf) {
        keys.addAll(List.of(leaf.keys));
        if (leaf.high != null) {
          assertThat(leaf.high).isEqualTo(Objects.requireNonNull(next).contents.low);
          keys.add(leaf.high);
        }
      } else {
        keys.addAll(List.of(((Branch<K, V>) contents).keys));
      }
      checkAscending(tree, keys, node.level);
    }
  }

  /** The lower bound of a leaf may be its first key; all others differ. */
  private static void checkAscending(BLinkTree<?, ?> tree, List<@Nullable Object> keys, int level) {
    for (int i = 1; i < keys.size(); i++) {
      Object earlier = keys.get(i - 1);
      if (earlier != null) {
        int most = i == 1 && level == 0 ? 0 : -1;
        assertThat(Integer.signum(tree.compare(earlier, Objects.requireNonNull(keys.get(i)))))
            .as("order of %s", keys)
            .isLessThanOrEqualTo(most);
      }
    }
  }
}
