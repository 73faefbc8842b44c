package io.ashlar.examples.course.homework.btree;

import java.util.List;

/**
 * A read-only view of one node of your tree, through which the check sees its shape. Your node
 * classes can implement it directly. The check never changes the lists that it gets.
 *
 * @param <K> the type of the keys
 */
public interface NodeView<K> {
  /** Returns the keys of a leaf, or the separators of an inner node, in ascending order. */
  List<K> keys();

  /** Returns the children from left to right. A leaf has none. */
  List<? extends NodeView<K>> children();

  /**
   * Returns the leaf to the right of this leaf, or null if this is the last one. The check calls
   * this only on leaves, and only from phase 2 on. It recognizes a leaf by its keys, so a view may
   * be a new object each time.
   */
  NodeView<K> next();
}
