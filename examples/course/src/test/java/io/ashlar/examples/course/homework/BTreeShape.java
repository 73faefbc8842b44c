package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.BTreeViolation.require;

import io.ashlar.examples.course.homework.BTreeViolation.Rule;
import io.ashlar.examples.course.homework.btree.NodeView;
import io.ashlar.storage.btree.picture.NodeShape;
import io.ashlar.storage.btree.picture.TreeShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A copy of the learner's tree at one moment, which can be checked and drawn. */
final class BTreeShape {
  /** No tree of the checks is nearly as deep, so only a cycle reaches this limit. */
  private static final int MAX_DEPTH = 200;

  private record Node(int id, int depth, List<Integer> keys, List<Node> children) {
    Stream<Node> subtree() {
      return Stream.concat(Stream.of(this), children.stream().flatMap(Node::subtree));
    }

    @Override
    public String toString() {
      return keys.toString();
    }
  }

  private final int order;
  private final Node root;
  private final List<Node> leaves = new ArrayList<>();
  private NodeView<BTreeKey> firstLeaf;
  private int nodeCount;

  BTreeShape(int order, NodeView<BTreeKey> root) {
    this.order = order;
    this.root = copy(root, 0);
  }

  private Node copy(NodeView<BTreeKey> view, int depth) {
    require(view != null, Rule.VIEW, "The root or a child is null.");
    require(depth < MAX_DEPTH, Rule.VIEW, "The tree has a cycle.");
    List<? extends NodeView<BTreeKey>> children = view.children();
    require(children != null, Rule.VIEW, "children() returned null.");
    Node node = new Node(++nodeCount, depth, keysOf(view), new ArrayList<>());
    children.forEach(child -> node.children.add(copy(child, depth + 1)));
    if (children.isEmpty()) {
      firstLeaf = leaves.isEmpty() ? view : firstLeaf;
      leaves.add(node);
    }
    return node;
  }

  private static List<Integer> keysOf(NodeView<BTreeKey> view) {
    List<BTreeKey> keys = view.keys();
    require(
        keys != null && keys.stream().allMatch(Objects::nonNull),
        Rule.VIEW,
        "keys() returned %s.",
        keys);
    return keys.stream().map(BTreeKey::number).toList();
  }

  /** Returns the keys in the leaves, from left to right. */
  List<Integer> keys() {
    return leaves.stream().flatMap(leaf -> leaf.keys.stream()).toList();
  }

  int height() {
    return leaves.get(0).depth + 1;
  }

  /** Checks each rule on all nodes before the next rule, so that a cause precedes its effects. */
  void checkNodes() {
    List<Node> nodes = root.subtree().toList();
    nodes.forEach(BTreeShape::checkOrderAndChildren);
    require(root.children.size() != 1, Rule.ROOT, "The root has no key, and only one child.");
    for (Node leaf : leaves) {
      require(
          leaf.depth + 1 == height(),
          Rule.DEPTH,
          "The leaves %s and %s are at different depths.",
          leaves.get(0),
          leaf);
    }
    nodes.forEach(this::checkOccupancy);
    checkSeparators(root, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private static void checkOrderAndChildren(Node node) {
    for (int i = 1; i < node.keys.size(); i++) {
      require(
          node.keys.get(i - 1) < node.keys.get(i),
          Rule.SORTED,
          "The keys of the node %s are not strictly ascending.",
          node);
    }
    require(
        node.children.isEmpty() || node.children.size() == node.keys.size() + 1,
        Rule.CHILDREN,
        "The number of children of the inner node %s is %s, but must be %s.",
        node,
        node.children.size(),
        node.keys.size() + 1);
  }

  private void checkOccupancy(Node node) {
    int maxKeys = order - 1;
    require(
        node.keys.size() <= maxKeys,
        Rule.OVERFULL,
        "The node %s has too many keys. The maximum is %s.",
        node,
        maxKeys);
    require(
        node.depth == 0 || node.keys.size() >= maxKeys / 2,
        Rule.UNDERFULL,
        "The node %s has too few keys. The minimum is %s.",
        node,
        maxKeys / 2);
  }

  /** A key of a leaf may equal either bound, because the learner chooses the side of equal keys. */
  private static void checkSeparators(Node node, int low, int high) {
    for (int key : node.keys) {
      require(
          node.children.isEmpty() || (key != low && key != high),
          Rule.SEPARATORS,
          "The inner node %s repeats the separator %s of an ancestor. Only a leaf may do that.",
          node,
          key);
      require(
          key >= low,
          Rule.SEPARATORS,
          "The node %s is to the right of the separator %s, but has the key %s.",
          node,
          low,
          key);
      require(
          key <= high,
          Rule.SEPARATORS,
          "The node %s is to the left of the separator %s, but has the key %s.",
          node,
          high,
          key);
    }
    for (int i = 0; i < node.children.size(); i++) {
      checkSeparators(
          node.children.get(i),
          i == 0 ? low : node.keys.get(i - 1),
          i == node.keys.size() ? high : node.keys.get(i));
    }
  }

  /**
   * Follows the links, so call this before the tree changes. Leaves are recognized by their keys.
   */
  void checkChain() {
    NodeView<BTreeKey> current = firstLeaf;
    for (int i = 0; i < leaves.size(); i++) {
      current = current.next();
      List<Integer> found = current == null ? null : keysOf(current);
      List<Integer> expected = i + 1 == leaves.size() ? null : leaves.get(i + 1).keys;
      require(
          Objects.equals(found, expected),
          Rule.CHAIN,
          "The leaf %s links to %s instead of %s.",
          leaves.get(i),
          found == null ? "null" : "a node with the keys " + found,
          expected);
    }
  }

  /** Returns the description that Ashlar's own B+tree has, for its drawings. */
  TreeShape toPicture(boolean hasChain) {
    return new TreeShape(order, order - 1, height(), keys().size(), toPicture(root, hasChain));
  }

  private NodeShape toPicture(Node node, boolean hasChain) {
    int following = leaves.indexOf(node) + 1;
    boolean hasNext = hasChain && following > 0 && following < leaves.size();
    return new NodeShape(
        node.id,
        node.children.isEmpty(),
        node.keys.stream().map(String::valueOf).toList(),
        node.children.stream().map(child -> toPicture(child, hasChain)).toList(),
        hasNext ? leaves.get(following).id : 0,
        order - 1);
  }

  /** Returns one line for each level. A bar separates the children of different parents. */
  @Override
  public String toString() {
    return toPicture(/* hasChain= */ false).toText();
  }
}
