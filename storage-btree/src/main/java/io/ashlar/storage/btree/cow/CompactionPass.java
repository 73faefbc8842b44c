package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.cow.PageBuilder.Replacement;
import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass of compaction over all leaves, in steps that are small commits. A step copies adjacent
 * leaves of one parent. The pass remembers its position as a key rather than a page, so other
 * commits can run between the steps.
 */
public final class CompactionPass {
  /** The maximum number of leaves that a step copies. */
  public static final int STEP_PAGES = 32;

  /** Marks a pass that repacks leaves instead of moving pages. */
  private static final int NO_ADDRESS_LIMIT = Integer.MAX_VALUE;

  private final int addressLimit;
  private byte[] position = Keys.MIN;
  private byte[] nextPosition = Keys.MIN;

  private CompactionPass(int addressLimit) {
    this.addressLimit = addressLimit;
  }

  /** Returns a pass that puts the entries of sparse leaves into fewer leaves. */
  public static CompactionPass repacking() {
    return new CompactionPass(NO_ADDRESS_LIMIT);
  }

  /** Returns a pass that copies the pages at or above an address, so that they get lower ones. */
  public static CompactionPass moving(int addressLimit) {
    return new CompactionPass(addressLimit);
  }

  /** Returns whether the pass has reached the last leaf. */
  public boolean isDone() {
    return Arrays.equals(position, Keys.MAX);
  }

  /**
   * Moves past the leaves of the last step. Until this is called, a failed step can be repeated.
   */
  public void advance() {
    position = nextPosition;
  }

  /** Runs a step, and returns the root, which is the old one if the step has changed nothing. */
  public Page step(PageBuilder builder, Page root) {
    List<Cell> pages = step(builder, root, new KeyRange(Keys.MIN, Keys.MAX));
    return pages == null ? root : builder.root(pages);
  }

  private @Nullable List<Cell> step(PageBuilder builder, Page page, KeyRange bounds) {
    if (!(builder.pager().content(page) instanceof Branch branch)) {
      nextPosition = bounds.to();
      return page.address() >= addressLimit ? copy(builder, page, bounds.from()) : null;
    }
    int index = branch.indexOf(position);
    List<Replacement> changes = new ArrayList<>();
    if (PageLayout.level(branch.separators()) == 1) {
      int end = Math.min(index + STEP_PAGES, branch.children().length);
      nextPosition = TreeEditor.bounds(branch, end - 1, bounds).to();
      List<Cell> leaves = PageBuilder.cells(branch, bounds.from()).subList(index, end);
      if (addressLimit == NO_ADDRESS_LIMIT) {
        repack(builder, leaves, index, changes);
      } else {
        move(builder, leaves, index, changes);
      }
    } else {
      List<Cell> pages =
          step(builder, branch.children()[index], TreeEditor.bounds(branch, index, bounds));
      if (pages != null) {
        changes.add(new Replacement(index, pages));
      }
    }
    return changes.isEmpty() && page.address() < addressLimit
        ? null
        : builder.replaceChildren(page, branch, bounds.from(), changes);
  }

  private static void repack(
      PageBuilder builder, List<Cell> leaves, int index, List<Replacement> changes) {
    List<Cell> cells = new ArrayList<>();
    for (Cell leaf : leaves) {
      cells.addAll(PageBuilder.cells(builder.pager().peek(leaf.page()), leaf.key()));
    }
    if (Packing.DENSE.split(cells, builder.pager().file().pageBytes()).size() < leaves.size()) {
      leaves.forEach(leaf -> builder.retire(leaf.page()));
      changes.add(
          new Replacement(
              index, builder.pack(/* level= */ 0, leaves.get(0).key(), cells, Packing.DENSE)));
      for (int i = 1; i < leaves.size(); i++) {
        changes.add(new Replacement(index + i, List.of()));
      }
    }
  }

  private void move(PageBuilder builder, List<Cell> leaves, int index, List<Replacement> changes) {
    for (int i = 0; i < leaves.size(); i++) {
      Cell leaf = leaves.get(i);
      if (leaf.page().address() >= addressLimit) {
        changes.add(new Replacement(index + i, copy(builder, leaf.page(), leaf.key())));
      }
    }
  }

  private static List<Cell> copy(PageBuilder builder, Page leaf, byte[] lowerBound) {
    Page copy = builder.create(leaf.entries(), builder.pager().peek(leaf));
    builder.retire(leaf);
    return List.of(Cell.ofChild(lowerBound, copy));
  }
}
