package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.btree.picture.NodeShape;
import io.ashlar.storage.btree.picture.TreeShape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Describes the pages of one named tree for a drawing. */
public final class PageShapes {
  /** The smallest order that a {@link TreeShape} may have. */
  private static final int MIN_ORDER = 3;

  private final Pager pager;
  private final KeyRange range;
  private final Function<byte[], String> labels;
  private int lastId;

  private PageShapes(Pager pager, byte[] prefix, Function<byte[], String> labels) {
    this.pager = pager;
    this.range = new KeyRange(prefix, Keys.end(prefix));
    this.labels = labels;
  }

  /**
   * Returns the smallest subtree that contains all keys with a prefix. Pages without such a key are
   * omitted.
   */
  public static TreeShape read(PageTree tree, byte[] prefix, Function<byte[], String> labels) {
    NodeShape root = new PageShapes(tree.pager(), prefix, labels).read(tree.root());
    while (root.children().size() == 1) {
      root = root.children().get(0);
    }
    int height = 1;
    int order = MIN_ORDER;
    List<NodeShape> level = List.of(root);
    for (; !level.get(0).leaf(); height++) {
      order = Math.max(order, level.stream().mapToInt(NodeShape::capacity).max().orElse(0) + 1);
      level = level.stream().flatMap(node -> node.children().stream()).toList();
    }
    int leafCapacity = level.stream().mapToInt(NodeShape::capacity).max().orElse(1);
    int size = level.stream().mapToInt(leaf -> leaf.keys().size()).sum();
    return new TreeShape(order, leafCapacity, height, size, root);
  }

  private NodeShape read(Page page) {
    Object content = pager.peek(page);
    if (!(content instanceof Branch branch)) {
      byte[] leaf = (byte[]) content;
      List<String> keys =
          IntStream.range(PageTree.ceiling(leaf, range.from()), PageTree.ceiling(leaf, range.to()))
              .mapToObj(i -> labels.apply(PageLayout.key(leaf, i, range.from().length)))
              .toList();
      return new NodeShape(
          ++lastId, /* leaf= */ true, keys, List.of(), /* next= */ 0, capacity(leaf));
    }
    List<NodeShape> children = new ArrayList<>();
    for (int i = branch.indexOf(range.from()); i <= branch.indexOf(range.to()); i++) {
      NodeShape child = read(branch.children()[i]);
      if (!(child.leaf() ? child.keys() : child.children()).isEmpty()) {
        children.add(child);
      }
    }
    // Stored separators are truncated, so a codec cannot decode them. The first key stands in.
    List<String> keys = children.stream().skip(1).map(PageShapes::firstKey).toList();
    if (children.isEmpty()) {
      return new NodeShape(
          ++lastId, /* leaf= */ true, keys, children, /* next= */ 0, /* capacity= */ 1);
    }
    return new NodeShape(
        ++lastId, /* leaf= */ false, keys, children, /* next= */ 0, capacity(branch.separators()));
  }

  private static String firstKey(NodeShape node) {
    return node.leaf() ? node.keys().get(0) : firstKey(node.children().get(0));
  }

  /** Returns how many cells of the page's average size would fit. */
  private int capacity(byte[] page) {
    return Math.max(
        1, PageLayout.count(page) * pager.file().pageBytes() / PageLayout.usedBytes(page));
  }
}
