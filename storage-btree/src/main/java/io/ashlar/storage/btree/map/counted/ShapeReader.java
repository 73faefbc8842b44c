package io.ashlar.storage.btree.map.counted;

import io.ashlar.storage.btree.picture.NodeShape;
import io.ashlar.storage.btree.picture.TreeShape;
import java.util.ArrayList;
import java.util.List;

/** Creates descriptions of trees. */
public final class ShapeReader {
  private ShapeReader() {}

  public static TreeShape read(CountedTree tree) {
    return new TreeShape(
        tree.limits.order(),
        tree.limits.leafCapacity(),
        tree.height,
        tree.size,
        read(tree.root, tree.limits));
  }

  private static NodeShape read(Node node, NodeLimits limits) {
    List<String> keys = new ArrayList<>();
    List<NodeShape> children = new ArrayList<>();
    if (node instanceof InnerNode inner) {
      for (int i = 0; i < inner.size; i++) {
        if (i > 0) {
          keys.add(String.valueOf(inner.key(i)));
        }
        children.add(read(inner.children[i], limits));
      }
      return new NodeShape(
          node.id, /* leaf= */ false, keys, children, /* next= */ 0, limits.order() - 1);
    }
    Leaf leaf = (Leaf) node;
    for (int i = 0; i < leaf.size; i++) {
      keys.add(String.valueOf(leaf.key(i)));
    }
    int next = leaf.next == null ? 0 : leaf.next.id;
    return new NodeShape(node.id, /* leaf= */ true, keys, children, next, limits.leafCapacity());
  }
}
