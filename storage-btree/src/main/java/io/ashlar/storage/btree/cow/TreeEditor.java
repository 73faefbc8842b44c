package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.cow.PageBuilder.Replacement;
import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a commit to a tree by path copying. The changes are sorted, so one descent distributes
 * them to their leaves, and each affected page is rebuilt once. On the way back up, each page is
 * replaced with zero, one or several new pages, so the same code handles deletion, copying and
 * splitting.
 */
public final class TreeEditor {
  private final PageBuilder builder;
  private final Pager pager;

  /** The {@linkplain Overflow chunks} of large values that were overwritten or deleted. */
  private final List<KeyRange> obsoleteChunks = new ArrayList<>();

  private final DeletionSurvey survey;

  /**
   * Whether the leaves that are being deleted can point to chunks. If they cannot, those leaves are
   * dropped without being read.
   */
  private boolean mayHaveChunks;

  private Page root;

  private TreeEditor(PageBuilder builder, Page root, DeletionSurvey survey) {
    this.survey = survey;
    this.builder = builder;
    this.pager = builder.pager();
    this.root = root;
  }

  /** Deletes ranges, then puts and deletes sorted entries, and returns the new root. */
  public static Page apply(
      PageBuilder builder,
      Page root,
      List<KeyRange> deleted,
      DeletionSurvey survey,
      List<Cell> edits) {
    TreeEditor editor = new TreeEditor(builder, root, survey);
    editor.mayHaveChunks =
        !deleted.isEmpty() && Overflow.isUsedIn(new PageTree(builder.pager(), root));
    deleted.forEach(editor::delete);
    editor.mayHaveChunks = false;
    editor.write(edits);
    editor.mergeAdjacent(editor.obsoleteChunks).forEach(editor::delete);
    return editor.root;
  }

  /**
   * Merges ranges between which the tree has no entry. Deleting each value's chunks separately
   * would rebuild a path for each, whereas the leaves inside one large range are just dropped.
   */
  private List<KeyRange> mergeAdjacent(List<KeyRange> ranges) {
    if (ranges.size() < 2) {
      return ranges;
    }
    ranges.sort(Comparator.comparing(KeyRange::from, Keys.ORDER));
    PageTree tree = new PageTree(pager, root);
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange range : ranges) {
      boolean continues =
          !merged.isEmpty() && tree.count(new KeyRange(merged.getLast().to(), range.from())) == 0;
      merged.add(continues ? new KeyRange(merged.removeLast().from(), range.to()) : range);
    }
    return merged;
  }

  /**
   * Replaces one value if the tree keeps its shape, which is the most common commit. Each page of
   * the path is copied as a whole, which is measurably faster than distributing and splicing a list
   * of one edit. Returns the new root, or null if the change needs {@link #apply}.
   */
  public static @Nullable Page overwrite(PageBuilder builder, Page page, Cell entry) {
    Object content = builder.pager().content(page);
    Object copy;
    if (content instanceof Branch branch) {
      int index = branch.indexOf(entry.key());
      Page child = overwrite(builder, branch.children()[index], entry);
      if (child == null) {
        return null;
      }
      Page[] children = branch.children().clone();
      children[index] = child;
      copy = new Branch(branch.separators(), children);
    } else {
      int pageBytes = builder.pager().file().pageBytes();
      copy =
          entry.isDeletion() || Overflow.isNeeded(entry, pageBytes)
              ? null
              : PageLayout.withValue((byte[]) content, entry, pageBytes);
      if (copy == null) {
        return null;
      }
    }
    builder.retire(page);
    return builder.create(page.entries(), copy);
  }

  private void write(List<Cell> edits) {
    int pageBytes = pager.file().pageBytes();
    List<Cell> chunks = new ArrayList<>();
    List<Cell> entries = new ArrayList<>(edits.size());
    for (Cell edit : edits) {
      entries.add(
          Overflow.isNeeded(edit, pageBytes)
              ? Overflow.split(edit, builder.version(), pageBytes, chunks)
              : edit);
    }
    for (List<Cell> sorted : List.of(chunks, entries)) {
      if (!sorted.isEmpty()) {
        root = builder.root(write(root, new KeyRange(Keys.MIN, Keys.MAX), sorted));
      }
    }
  }

  private List<Cell> write(Page page, KeyRange bounds, List<Cell> edits) {
    // The page is about to be replaced, so caching it would only displace pages that are still
    // read.
    Object content = pager.peek(page);
    if (!(content instanceof Branch branch)) {
      return writeLeaf(page, (byte[]) content, bounds, edits);
    }
    List<Replacement> changes = new ArrayList<>(1);
    int from = 0;
    while (from < edits.size()) {
      int index = branch.indexOf(edits.get(from).key());
      KeyRange childBounds = bounds(branch, index, bounds);
      int to = from + 1;
      while (to < edits.size() && Keys.isBelow(edits.get(to).key(), childBounds.to())) {
        to++;
      }
      List<Cell> pages = write(branch.children()[index], childBounds, edits.subList(from, to));
      changes.add(new Replacement(index, pages));
      from = to;
    }
    return builder.replaceChildren(page, branch, bounds.from(), changes);
  }

  static KeyRange bounds(Branch branch, int index, KeyRange parent) {
    return new KeyRange(
        index == 0 ? parent.from() : branch.separator(index),
        index == branch.children().length - 1 ? parent.to() : branch.separator(index + 1));
  }

  /**
   * Applies edits to a leaf. Usually the result fits into one page and keeps its prefix, so the
   * edits are spliced in without decoding the other cells.
   */
  private List<Cell> writeLeaf(Page page, byte[] leaf, KeyRange bounds, List<Cell> edits) {
    byte[] spliced =
        PageLayout.splice(leaf, edits, pager.file().pageBytes(), this::markChunksObsolete);
    if (spliced != null) {
      return List.of(Cell.ofChild(bounds.from(), builder.replaceLeaf(page, spliced)));
    }
    builder.retire(page);
    return repackLeaf(PageBuilder.cells(leaf, bounds.from()), bounds, edits);
  }

  private List<Cell> repackLeaf(List<Cell> old, KeyRange bounds, List<Cell> edits) {
    List<Cell> cells = new ArrayList<>(old.size() + edits.size());
    int next = 0;
    for (Cell edit : edits) {
      while (next < old.size() && Keys.isBelow(old.get(next).key(), edit.key())) {
        cells.add(old.get(next++));
      }
      if (next < old.size() && Arrays.equals(old.get(next).key(), edit.key())) {
        markChunksObsolete(old.get(next++));
      }
      if (!edit.isDeletion()) {
        cells.add(edit);
      }
    }
    int edited = cells.size();
    cells.addAll(old.subList(next, old.size()));
    if (cells.size() < old.size()) {
      return builder.packShrunk(/* level= */ 0, bounds.from(), cells);
    }
    byte[] following = next < old.size() ? old.get(next).key() : bounds.to();
    boolean appends = edited > 0 && !Keys.isInSameTree(cells.get(edited - 1).key(), following);
    return appends
        ? append(bounds.from(), cells, edited)
        : builder.pack(/* level= */ 0, bounds.from(), cells, Packing.EVEN);
  }

  /**
   * Packs a leaf that has grown at the end of a named tree. An even split would leave each leaf of
   * an ascending load half empty. Entries of the following trees get a leaf of their own.
   */
  private List<Cell> append(byte[] lowerBound, List<Cell> cells, int ownTreeCells) {
    if (ownTreeCells == cells.size()
        || Packing.DENSE.split(cells, pager.file().pageBytes()).size() == 1) {
      return builder.pack(/* level= */ 0, lowerBound, cells, Packing.DENSE);
    }
    List<Cell> pages =
        builder.pack(/* level= */ 0, lowerBound, cells.subList(0, ownTreeCells), Packing.DENSE);
    byte[] boundary =
        PageBuilder.separator(cells.get(ownTreeCells - 1).key(), cells.get(ownTreeCells).key());
    pages.addAll(
        builder.pack(
            /* level= */ 0, boundary, cells.subList(ownTreeCells, cells.size()), Packing.EVEN));
    return pages;
  }

  private void markChunksObsolete(Cell entry) {
    if (entry.overflow()) {
      obsoleteChunks.add(Overflow.chunksOf(entry));
    }
  }

  private void delete(KeyRange range) {
    int level = new PageTree(pager, root).height() - 1;
    root = builder.root(delete(root, level, new KeyRange(Keys.MIN, Keys.MAX), range));
  }

  private List<Cell> delete(Page page, int level, KeyRange bounds, KeyRange range) {
    if (!Keys.isBelow(bounds.from(), range.from()) && !Keys.isBelow(range.to(), bounds.to())) {
      drop(page, level);
      return List.of();
    }
    if (!(pager.content(page) instanceof Branch branch)) {
      List<Cell> cells = builder.take(page, bounds.from());
      cells.stream().filter(cell -> range.contains(cell.key())).forEach(this::markChunksObsolete);
      cells.removeIf(cell -> range.contains(cell.key()));
      return builder.packShrunk(/* level= */ 0, bounds.from(), cells);
    }
    List<Replacement> changes = new ArrayList<>();
    int last = branch.indexOf(range.to());
    for (int i = branch.indexOf(range.from()); i <= last; i++) {
      List<Cell> pages = delete(branch.children()[i], level - 1, bounds(branch, i, bounds), range);
      changes.add(new Replacement(i, pages));
    }
    return builder.replaceChildren(page, branch, bounds.from(), changes);
  }

  private void drop(Page page, int level) {
    if (level > 0) {
      for (Page child : survey.children(pager, page)) {
        drop(child, level - 1);
      }
    } else if (mayHaveChunks) {
      obsoleteChunks.addAll(survey.chunks(pager, page));
    }
    builder.retire(page);
  }
}
