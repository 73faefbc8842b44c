package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.log.CorruptionException;
import java.util.BitSet;
import java.util.List;

/** Reads a tree from its file, and verifies its invariants. */
public final class TreeCheck {
  /** The expected level of the root, which has no parent to determine it. */
  private static final int ANY_LEVEL = -1;

  private final PageTree tree;
  private final BitSet reached = new BitSet();
  private long referencedChunks;

  private TreeCheck(PageTree tree) {
    this.tree = tree;
  }

  /**
   * Verifies a tree, and returns the number of its pages.
   *
   * @param tree a tree whose root comes from a meta page, so that none of its pages is cached
   * @param listed the addresses that are in use according to the space map
   * @throws CorruptionException if a checksum is wrong or an invariant is violated
   */
  public static int run(PageTree tree, BitSet listed) {
    TreeCheck check = new TreeCheck(tree);
    check.visit(tree.root(), ANY_LEVEL, new KeyRange(Keys.MIN, Keys.MAX));
    check.require(
        tree.count(Overflow.CHUNKS) == check.referencedChunks,
        tree.root(),
        "has chunks of large values that no entry refers to");
    BitSet mismatches = (BitSet) listed.clone();
    mismatches.clear(0, tree.pager().file().firstAddress());
    mismatches.xor(check.reached);
    int address = mismatches.nextSetBit(0);
    if (address >= 0) {
      String finding = listed.get(address) ? "neither reachable nor free" : "reachable and free";
      throw tree.pager().file().corruption("page " + address + " is " + finding);
    }
    return check.reached.cardinality();
  }

  /** Returns the number of entries that are neither chunks of large values nor notes on codecs. */
  public static long userEntries(PageTree tree) {
    return tree.root().entries() - tree.count(Overflow.CHUNKS) - tree.count(Keys.NOTES);
  }

  private void visit(Page page, int expectedLevel, KeyRange bounds) {
    require(!reached.get(page.address()), page, "has two parents");
    reached.set(page.address());
    Object content = tree.pager().peek(page);
    int level = content instanceof Branch branch ? PageLayout.level(branch.separators()) : 0;
    boolean isRoot = expectedLevel == ANY_LEVEL;
    require(isRoot || level == expectedLevel, page, "is on the wrong level");
    List<Cell> cells = PageBuilder.cells(content, bounds.from());
    require(isRoot || !cells.isEmpty(), page, "is empty");
    long entries = 0;
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i);
      byte[] next = i + 1 < cells.size() ? cells.get(i + 1).key() : bounds.to();
      require(new KeyRange(bounds.from(), next).contains(cell.key()), page, "is not sorted");
      if (level > 0) {
        require(cell.page().born() <= page.born(), page, "is older than its child");
        visit(cell.page(), level - 1, new KeyRange(cell.key(), next));
      } else if (cell.overflow()) {
        Overflow.read(tree, cell);
        referencedChunks += tree.count(Overflow.chunksOf(cell));
      }
      entries += level > 0 ? cell.page().entries() : 1;
    }
    require(
        entries == page.entries(),
        page,
        "has a different number of entries than its parent states");
  }

  private void require(boolean invariant, Page page, String violation) {
    if (!invariant) {
      throw tree.pager().file().corruption("page " + page.address() + " " + violation);
    }
  }
}
