package io.ashlar.storage.btree.picture;

import java.util.List;

/**
 * An immutable description of one node at one moment, without references to the tree's own objects.
 *
 * @param id identifies the node within its tree for the node's whole lifetime. At least 1 and never
 *     reused
 * @param leaf whether this node contains entries, as opposed to separators and children
 * @param keys the keys as strings, ascending: those of the entries, or the separators
 * @param children the nodes below, one more than there are separators. Empty for a leaf
 * @param next the id of the next leaf in key order, or 0 for the last leaf and for inner nodes
 * @param capacity the maximum number of keys in this node, at least 1
 */
public record NodeShape(
    int id, boolean leaf, List<String> keys, List<NodeShape> children, int next, int capacity) {

  /** Creates the description, with copies of both lists. */
  public NodeShape {
    keys = List.copyOf(keys);
    children = List.copyOf(children);
  }

  /**
   * Returns how full this node is.
   *
   * @return 0 to 1, or slightly above 1 just before the node is split
   */
  public double fill() {
    return (double) keys.size() / capacity;
  }
}
