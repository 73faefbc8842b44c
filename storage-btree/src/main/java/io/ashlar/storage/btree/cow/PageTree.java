package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.PageWriter;
import io.ashlar.storage.btree.page.Pager;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable version of the B+tree, identified by its root page. Thread-safe. */
public record PageTree(Pager pager, Page root) {
  /** Returns a copy of the value of a key, or null. */
  public byte @Nullable [] get(byte[] key) {
    byte[] leaf = leafOf(key);
    int index = PageLayout.search(leaf, key);
    return index < 0 ? null : value(leaf, index);
  }

  /** Returns whether a key exists, without reading its value. */
  public boolean contains(byte[] key) {
    return PageLayout.search(leafOf(key), key) >= 0;
  }

  private byte[] leafOf(byte[] key) {
    Object content = pager.content(root);
    while (content instanceof Branch branch) {
      content = pager.content(branch.children()[branch.indexOf(key)]);
    }
    return (byte[]) content;
  }

  byte[] value(byte[] leaf, int index) {
    return PageLayout.isOverflow(leaf, index)
        ? Overflow.read(this, PageLayout.cell(leaf, index))
        : PageLayout.value(leaf, index);
  }

  /** Counts the entries of a range in two descents. */
  public long count(KeyRange range) {
    if (range.isEmpty()) {
      return 0;
    }
    Object content = pager.content(root);
    while (content instanceof Branch branch) {
      int first = branch.indexOf(range.from());
      int last = branch.indexOf(range.to());
      Page[] children = branch.children();
      if (first < last) {
        return entries(children, first, last)
            - rank(children[first], range.from())
            + rank(children[last], range.to());
      }
      content = pager.content(children[first]);
    }
    return (long) ceiling((byte[]) content, range.to()) - ceiling((byte[]) content, range.from());
  }

  /** Returns the number of entries of a subtree that are below a key. */
  private long rank(Page page, byte[] key) {
    Object content = pager.content(page);
    if (content instanceof Branch branch) {
      int index = branch.indexOf(key);
      return entries(branch.children(), 0, index) + rank(branch.children()[index], key);
    }
    return ceiling((byte[]) content, key);
  }

  static long entries(Page[] children, int from, int to) {
    long sum = 0;
    for (int i = from; i < to; i++) {
      sum += children[i].entries();
    }
    return sum;
  }

  /** Returns the index of the first entry at or above a key. */
  static int ceiling(byte[] leaf, byte[] key) {
    int index = PageLayout.search(leaf, key);
    return index < 0 ? ~index : index;
  }

  /** Returns the number of levels. */
  public int height() {
    return pager.content(root) instanceof Branch branch
        ? PageLayout.level(branch.separators()) + 1
        : 1;
  }

  /** Writes a copy of all pages to another file, and returns its root. */
  public Page copyTo(Pager target) {
    return copy(root, target, new PageWriter(target));
  }

  private Page copy(Page page, Pager target, PageWriter writer) {
    Object content = pager.peek(page);
    if (!(content instanceof Branch branch)) {
      return target.create(page.born(), page.entries(), content);
    }
    List<Page> originals = Arrays.asList(branch.children());
    Page[] children =
        PageLayout.level(branch.separators()) == 1
            ? pager.copyLeaves(originals, target)
            : originals.stream().map(child -> copy(child, target, writer)).toArray(Page[]::new);
    Page copy =
        target.create(page.born(), page.entries(), new Branch(branch.separators(), children));
    writer.write(copy);
    return copy;
  }
}
