package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Compares a range in two versions of a tree. Versions share all subtrees that no commit between
 * them has changed, and those are skipped without being read. The cost therefore depends on the
 * changes and on the tree's height, not on the size of the range.
 */
public final class TreeComparison {
  /** The level assigned to a single entry. Leaves are on level 0, so entries are below that. */
  private static final int ENTRY_LEVEL = -1;

  /** A subtree whose root is on some level, or a single entry. */
  private record Item(int level, Cell cell) {}

  private final Pager pager;
  private final KeyRange range;

  /** The part of one version that has not been compared yet, in key order. */
  private final Deque<Item> remaining = new ArrayDeque<>();

  private TreeComparison(PageTree tree, KeyRange range) {
    this.pager = tree.pager();
    this.range = range;
    remaining.push(new Item(tree.height() - 1, Cell.ofChild(Keys.MIN, tree.root())));
  }

  /**
   * Returns the first key of a range whose entry differs between two retained versions, or null.
   */
  public static byte @Nullable [] firstDifference(PageTree older, PageTree newer, KeyRange range) {
    TreeComparison left = new TreeComparison(older, range);
    TreeComparison right = new TreeComparison(newer, range);
    while (!left.remaining.isEmpty() && !right.remaining.isEmpty()) {
      Item one = left.remaining.element();
      Item other = right.remaining.element();
      if (isEqual(one, other)) {
        left.remaining.pop();
        right.remaining.pop();
      } else if (one.level == ENTRY_LEVEL && other.level == ENTRY_LEVEL) {
        return Keys.isBelow(one.cell.key(), other.cell.key()) ? one.cell.key() : other.cell.key();
      } else {
        (one.level >= other.level ? left : right).expandFirst();
      }
    }
    return (left.remaining.isEmpty() ? right : left).firstKey();
  }

  private static boolean isEqual(Item one, Item other) {
    if (one.level != other.level) {
      return false;
    }
    Cell left = one.cell;
    Cell right = other.cell;
    if (one.level != ENTRY_LEVEL) {
      return left.page().isSameAs(right.page());
    }
    return Arrays.equals(left.key(), right.key())
        && left.overflow() == right.overflow()
        && Arrays.equals(
            left.source(),
            left.offset(),
            left.offset() + left.length(),
            right.source(),
            right.offset(),
            right.offset() + right.length());
  }

  /** Replaces the first subtree with its children or entries in the range. */
  private void expandFirst() {
    Item first = remaining.pop();
    Object content = pager.content(first.cell.page());
    if (content instanceof Branch branch) {
      int from = branch.indexOf(range.from());
      for (int i = branch.indexOf(range.to()); i >= from; i--) {
        remaining.push(new Item(first.level - 1, Cell.ofChild(Keys.MIN, branch.children()[i])));
      }
    } else {
      byte[] leaf = (byte[]) content;
      int from = PageTree.ceiling(leaf, range.from());
      for (int i = PageTree.ceiling(leaf, range.to()) - 1; i >= from; i--) {
        remaining.push(new Item(ENTRY_LEVEL, PageLayout.cell(leaf, i)));
      }
    }
  }

  private byte @Nullable [] firstKey() {
    while (!remaining.isEmpty() && remaining.element().level != ENTRY_LEVEL) {
      expandFirst();
    }
    return remaining.isEmpty() ? null : remaining.element().cell.key();
  }
}
