package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the pages of one new version, and records the pages that they replace. It never modifies
 * a page that readers can reach, so a failed commit only has to call {@link #discard}.
 */
public final class PageBuilder {
  private final Pager pager;
  private final long version;
  private final Consumer<Page> spill;
  private final Set<Page> created = Collections.newSetFromMap(new IdentityHashMap<>(8));
  private final Set<Page> underfull = Collections.newSetFromMap(new IdentityHashMap<>(2));
  private final List<Page> replaced = new ArrayList<>();

  /**
   * The addresses of new pages that were retired through another reference than the one in {@link
   * #created}. Loading a spilled and evicted parent again creates such references to its children.
   */
  private final List<Integer> retiredAddresses = new ArrayList<>();

  /**
   * Begins a version.
   *
   * @param spill gets each new page, and writes it if memory is short
   */
  public PageBuilder(Pager pager, long version, Consumer<Page> spill) {
    this.pager = pager;
    this.version = version;
    this.spill = spill;
  }

  Pager pager() {
    return pager;
  }

  /** Returns the number of the new version. */
  public long version() {
    return version;
  }

  /** Returns a leaf without entries. */
  public Page emptyRoot() {
    return create(/* entries= */ 0, PageLayout.encode(/* level= */ 0, List.of()));
  }

  Page create(long entries, Object content) {
    Page page = pager.create(version, entries, content);
    created.add(page);
    spill.accept(page);
    return page;
  }

  /** Records that the new version does not contain a page. Its content must not be loaded again. */
  void retire(Page page) {
    if (page.born() == version) {
      underfull.remove(page);
      if (!created.remove(page)) {
        retiredAddresses.add(page.address());
      }
      pager.reclaim(page);
    } else {
      replaced.add(page);
    }
  }

  /** Returns the pages of older versions that the new one does not contain. */
  public List<Page> replaced() {
    return replaced;
  }

  /**
   * Returns how many replaced pages are dirty. They will never be written to the file, unless a
   * reader retains a version that contains them.
   */
  public int replacedDirtyPages() {
    int count = 0;
    for (Page page : replaced) {
      count += page.address() == Page.NO_ADDRESS ? 1 : 0;
    }
    return count;
  }

  /** Returns whether the new version has more pages than the old one. */
  public boolean addsPages() {
    return created.size() - retiredAddresses.size() > replaced.size();
  }

  /** Frees all new pages. */
  public void discard() {
    // An address can have been reused, so each retirement accounts for only one page at that
    // address.
    Map<Integer, Integer> freed = new HashMap<>();
    retiredAddresses.forEach(address -> freed.merge(address, 1, Integer::sum));
    for (Page page : created) {
      // A negative count means that no retirement is left to account for this page.
      if (freed.merge(page.address(), -1, Integer::sum) < 0) {
        pager.reclaim(page);
      }
    }
    created.clear();
    retiredAddresses.clear();
  }

  /** Creates the pages for cells of a level, and returns their cells for the parent. */
  List<Cell> pack(int level, byte[] lowerBound, List<Cell> cells, Packing packing) {
    List<Cell> parents = new ArrayList<>(2);
    byte[] previous = null;
    for (List<Cell> part : packing.split(cells, pager.file().pageBytes())) {
      byte[] first = part.get(0).key();
      byte[] bound = previous == null ? lowerBound : level > 0 ? first : separator(previous, first);
      parents.add(Cell.ofChild(bound, create(level, part)));
      previous = part.getLast().key();
    }
    return parents;
  }

  /** Returns the shortest key above one key and not above the next (suffix truncation). */
  static byte[] separator(byte[] left, byte[] right) {
    return Arrays.copyOf(right, PageLayout.commonPrefix(left, right) + 1);
  }

  private Page create(int level, List<Cell> cells) {
    byte[] bytes = PageLayout.encode(level, cells);
    if (level == 0) {
      return create(cells.size(), bytes);
    }
    Page[] children = cells.stream().map(Cell::page).toArray(Page[]::new);
    return create(PageTree.entries(children, 0, children.length), new Branch(bytes, children));
  }

  /**
   * Packs the cells of a page that has shrunk. If they fill less than a third of a page, the new
   * page is marked as underfull, and is merged with a sibling when its parent is rebuilt.
   */
  List<Cell> packShrunk(int level, byte[] lowerBound, List<Cell> cells) {
    List<Cell> parents = pack(level, lowerBound, cells, Packing.EVEN);
    if (parents.size() == 1 && isUnderfull(Packing.bytes(cells))) {
      underfull.add(parents.get(0).page());
    }
    return parents;
  }

  private boolean isUnderfull(long cellBytes) {
    return cellBytes < pager.file().pageBytes() / 3;
  }

  /**
   * Replaces a leaf with an edited copy. If the copy has shrunk to less than a third of a page, it
   * is marked as underfull, like a page from {@link #packShrunk}.
   */
  Page replaceLeaf(Page page, byte[] edited) {
    retire(page);
    Page copy = create(PageLayout.count(edited), edited);
    if (copy.entries() < page.entries() && isUnderfull(PageLayout.uncompressedBytes(edited))) {
      underfull.add(copy);
    }
    return copy;
  }

  /** Decodes a page, whose first separator is its lower bound, and retires it. */
  List<Cell> take(Page page, byte[] lowerBound) {
    List<Cell> cells = cells(pager.content(page), lowerBound);
    retire(page);
    return cells;
  }

  static List<Cell> cells(Object content, byte[] lowerBound) {
    List<Cell> cells = new ArrayList<>();
    if (content instanceof Branch branch) {
      for (int i = 0; i < branch.children().length; i++) {
        cells.add(Cell.ofChild(i == 0 ? lowerBound : branch.separator(i), branch.children()[i]));
      }
    } else {
      byte[] leaf = (byte[]) content;
      for (int i = 0; i < PageLayout.count(leaf); i++) {
        cells.add(PageLayout.cell(leaf, i));
      }
    }
    return cells;
  }

  /** The pages that take the place of an inner page's child. The first has its lower bound. */
  record Replacement(int index, List<Cell> pages) {}

  /**
   * Copies an inner page, in which some children are replaced with any number of pages.
   *
   * @param changes in ascending order of their indexes
   */
  List<Cell> replaceChildren(
      Page page, Branch branch, byte[] lowerBound, List<Replacement> changes) {
    retire(page);
    Page copy = spliceBranch(page, branch, changes);
    if (copy != null) {
      return List.of(Cell.ofChild(lowerBound, copy));
    }
    List<Cell> old = cells(branch, lowerBound);
    List<Cell> cells = new ArrayList<>(old.size() + changes.size());
    int next = 0;
    for (Replacement change : changes) {
      cells.addAll(old.subList(next, change.index()));
      cells.addAll(change.pages());
      next = change.index() + 1;
    }
    cells.addAll(old.subList(next, old.size()));
    if (!cells.isEmpty()) {
      cells.set(0, Cell.ofChild(lowerBound, cells.get(0).page()));
    }
    int level = PageLayout.level(branch.separators());
    mergeUnderfull(level - 1, cells);
    return cells.size() < old.size()
        ? packShrunk(level, lowerBound, cells)
        : pack(level, lowerBound, cells, Packing.EVEN);
  }

  /**
   * Handles the common case without decoding the page: its children were copied or split, and it
   * has space for the new separators. Returns null otherwise.
   */
  private @Nullable Page spliceBranch(Page page, Branch branch, List<Replacement> changes) {
    List<Cell> added = new ArrayList<>(0);
    for (Replacement change : changes) {
      List<Cell> pages = change.pages();
      if (pages.isEmpty() || underfull.contains(pages.get(0).page())) {
        return null;
      }
      for (int i = 1; i < pages.size(); i++) {
        added.add(pages.get(i));
      }
    }
    byte[] separators =
        added.isEmpty()
            ? branch.separators()
            : PageLayout.splice(branch.separators(), added, pager.file().pageBytes(), none -> {});
    if (separators == null) {
      return null;
    }
    Page[] old = branch.children();
    Page[] children = Arrays.copyOf(old, old.length + added.size());
    long entries = page.entries();
    int shift = 0;
    for (Replacement change : changes) {
      int index = change.index();
      entries -= old[index].entries();
      for (int i = 0; i < change.pages().size(); i++) {
        children[index + shift + i] = change.pages().get(i).page();
        entries += children[index + shift + i].entries();
      }
      if (change.pages().size() > 1) {
        shift += change.pages().size() - 1;
        System.arraycopy(old, index + 1, children, index + 1 + shift, old.length - index - 1);
      }
    }
    return create(entries, new Branch(separators, children));
  }

  /** Joins each underfull page with a sibling. If two pages remain, they share the cells evenly. */
  private void mergeUnderfull(int level, List<Cell> siblings) {
    int index = 0;
    while (index < siblings.size() && siblings.size() > 1) {
      if (!underfull.contains(siblings.get(index).page())) {
        index++;
        continue;
      }
      index = Math.min(index, siblings.size() - 2);
      List<Cell> pair = siblings.subList(index, index + 2);
      byte[] lowerBound = pair.get(0).key();
      List<Cell> cells = take(pair.get(0).page(), lowerBound);
      cells.addAll(take(pair.get(1).page(), pair.get(1).key()));
      pair.clear();
      pair.addAll(packShrunk(level, lowerBound, cells));
    }
  }

  /** Returns the root above some pages of one level. This adds or removes levels as needed. */
  Page root(List<Cell> pages) {
    if (pages.isEmpty()) {
      return emptyRoot();
    }
    Page first = pages.get(0).page();
    if (pages.size() > 1) {
      return root(pack(new PageTree(pager, first).height(), Keys.MIN, pages, Packing.EVEN));
    }
    return pager.content(first) instanceof Branch branch && branch.children().length == 1
        ? root(take(first, Keys.MIN))
        : first;
  }
}
