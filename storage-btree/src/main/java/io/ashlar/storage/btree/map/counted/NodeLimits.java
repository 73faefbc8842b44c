package io.ashlar.storage.btree.map.counted;

/**
 * The minimum and maximum sizes of a tree's nodes.
 *
 * @param order the maximum number of children of an inner node
 * @param leafCapacity the maximum number of entries in a leaf
 * @param splitsAtRightEdge whether an ascending load leaves full leaves behind. The nodes at the
 *     right edge may then be less than half full
 * @param sharesBeforeSplitting whether a full node first passes items to a neighbor, and is then
 *     split together with it, two nodes into three
 */
public record NodeLimits(
    int order, int leafCapacity, boolean splitsAtRightEdge, boolean sharesBeforeSplitting) {

  /** Returns the maximum number of items in a node between two changes to the tree. */
  int maxSize(Node node) {
    return node instanceof InnerNode ? order : leafCapacity;
  }

  /**
   * Returns the minimum number of items in a node other than the root: half of the maximum, rounded
   * up.
   */
  int minSize(Node node) {
    return (maxSize(node) + 1) / 2;
  }
}
