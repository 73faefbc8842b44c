package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.PageLayout;
import org.jspecify.annotations.Nullable;

/**
 * A position within a range of a {@link PageTree}. Leaves have no sibling links, because copying
 * one leaf would then require copying all the others. The cursor keeps its path from the root
 * instead. Not thread-safe.
 */
public final class LeafCursor implements EntryCursor {
  /** One inner page of the path, with the index of the child that the path takes. */
  private static final class Step {
    final @Nullable Step parent;
    final Branch branch;
    int index;

    Step(@Nullable Step parent, Branch branch, int index) {
      this.parent = parent;
      this.branch = branch;
      this.index = index;
    }
  }

  private final PageTree tree;
  private final KeyRange range;
  private @Nullable Step path;
  private byte[] leaf = Keys.MIN;
  private int index = -1;

  /**
   * The leaf's entries from {@code start} up to, but not including, {@code end} are in the range. A
   * step within the leaf therefore compares no keys.
   */
  private int start;

  private int end;

  /** Creates a cursor without a position. */
  public LeafCursor(PageTree tree, KeyRange range) {
    this.tree = tree;
    this.range = range;
  }

  @Override
  public boolean isValid() {
    return index >= start && index < end;
  }

  /** Moves to the first entry. */
  public void seekToFirst() {
    seek(range.from());
  }

  @Override
  public void seek(byte[] key) {
    descend(key);
    start = index;
    end = PageTree.ceiling(leaf, range.to());
    forward();
  }

  @Override
  public void seekBelow(byte[] key) {
    descend(key);
    end = index--;
    start = PageTree.ceiling(leaf, range.from());
    backward();
  }

  private void descend(byte[] key) {
    path = null;
    Object content = tree.pager().content(tree.root());
    while (content instanceof Branch branch) {
      path = new Step(path, branch, branch.indexOf(key));
      content = tree.pager().content(branch.children()[path.index]);
    }
    leaf = (byte[]) content;
    index = PageTree.ceiling(leaf, key);
  }

  @Override
  public void next() {
    if (++index >= end) {
      forward();
    }
  }

  @Override
  public void previous() {
    if (--index < start) {
      backward();
    }
  }

  /** Returns how often {@link #next} stays in the leaf and the range, and below a key. */
  public int stepsBelow(byte[] key) {
    return Math.min(end, PageTree.ceiling(leaf, key)) - index - 1;
  }

  /** Returns how often {@link #previous} stays in the leaf and the range, and at or above a key. */
  public int stepsDownTo(byte[] key) {
    return index - Math.max(start, PageTree.ceiling(leaf, key));
  }

  private void forward() {
    if (index >= end && end == PageLayout.count(leaf) && tryMoveToSibling(/* direction= */ 1)) {
      index = 0;
      start = 0;
      end = PageTree.ceiling(leaf, range.to());
    }
  }

  private void backward() {
    if (index < start && start == 0 && tryMoveToSibling(/* direction= */ -1)) {
      end = PageLayout.count(leaf);
      index = end - 1;
      start = PageTree.ceiling(leaf, range.from());
    }
  }

  private boolean tryMoveToSibling(int direction) {
    Step step = path;
    while (step != null && step.index == (direction > 0 ? step.branch.children().length - 1 : 0)) {
      step = step.parent;
    }
    if (step == null) {
      return false;
    }
    step.index += direction;
    Object content = tree.pager().content(step.branch.children()[step.index]);
    while (content instanceof Branch branch) {
      step = new Step(step, branch, direction > 0 ? 0 : branch.children().length - 1);
      content = tree.pager().content(branch.children()[step.index]);
    }
    path = step;
    leaf = (byte[]) content;
    return true;
  }

  @Override
  public byte[] key(int skipped) {
    return PageLayout.key(leaf, index, skipped);
  }

  @Override
  public byte[] value() {
    return tree.value(leaf, index);
  }

  @Override
  public int copyKey(int skipped, byte[] target) {
    return PageLayout.copyKey(leaf, index, skipped, target);
  }

  @Override
  public int copyValue(byte[] target) {
    return PageLayout.isOverflow(leaf, index)
        ? Overflow.copy(tree, cell(), target)
        : PageLayout.copyValue(leaf, index, target);
  }

  Cell cell() {
    return PageLayout.cell(leaf, index);
  }
}
