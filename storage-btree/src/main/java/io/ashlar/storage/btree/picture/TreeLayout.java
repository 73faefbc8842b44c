package io.ashlar.storage.btree.picture;

import java.util.ArrayList;
import java.util.List;

/**
 * The layout of a tree in an image, in pixels.
 *
 * <p>Leaves are placed side by side in key order, and every other node is centered above its
 * children. The number of leaves determines how much of each can be shown: see {@link Detail}.
 */
final class TreeLayout {

  /** The level of detail at which nodes are shown. */
  enum Detail {
    /** All keys, side by side. */
    KEYS,
    /** The first and last key of each leaf, and each separator above the gap that it represents. */
    ENDS,
    /** Only how full each node is. */
    FILL
  }

  /**
   * A node and its position.
   *
   * @param ports the horizontal positions of the pointers to the children, from left to right
   * @param separators the horizontal centres of the keys
   */
  record Box(
      NodeShape node,
      double left,
      double top,
      double width,
      double height,
      List<Double> ports,
      List<Double> separators,
      List<Box> children) {

    double middle() {
      return left + width / 2;
    }

    double bottom() {
      return top + height;
    }
  }

  private static final int MAX_LABEL_LENGTH = 12;
  private static final double CHARACTER_WIDTH = 7.9;
  private static final double PORT_WIDTH = 12;
  private static final double MARGIN = 16;
  private static final double ROW_HEIGHT = 30;
  private static final double COLUMN_HEIGHT = 78;
  private static final double BETWEEN_LEVELS = 44;
  private static final double BETWEEN_THIN_LEVELS = 6;
  private static final double MAX_WIDTH_WITH_KEYS = 1_500;
  private static final double MAX_WIDTH_WITH_ENDS = 2_600;
  private static final double WIDTH_OF_FILL = 1_300;
  private static final int GAP_WITH_KEYS = 26;
  private static final int GAP_WITH_ENDS = 16;

  final Detail detail;
  final int leaves;
  final Box root;
  final double width;
  final double height;

  /** The width of one key, or of a whole leaf if not all keys are shown. */
  private final double cell;

  /** The horizontal distance between two leaves. */
  private final double gap;

  /** The horizontal position of the next leaf. */
  private double nextLeafLeft = MARGIN;

  TreeLayout(TreeShape shape) {
    List<NodeShape> all = new ArrayList<>();
    collectLeaves(shape.root(), all);
    leaves = all.size();
    int longest = 1;
    int keys = 0;
    for (NodeShape leaf : all) {
      keys += Math.max(1, leaf.keys().size());
      for (String key : leaf.keys()) {
        longest = Math.max(longest, label(key).length());
      }
    }
    // The longest label with 10 pixels of padding, but at least 24 pixels.
    double labelWidth = Math.max(24, longest * CHARACTER_WIDTH + 10);
    if (keys * labelWidth + leaves * GAP_WITH_KEYS <= MAX_WIDTH_WITH_KEYS) {
      detail = Detail.KEYS;
      cell = labelWidth;
      gap = GAP_WITH_KEYS;
    } else if (leaves * (labelWidth + GAP_WITH_ENDS) <= MAX_WIDTH_WITH_ENDS) {
      detail = Detail.ENDS;
      cell = labelWidth;
      gap = GAP_WITH_ENDS;
    } else {
      detail = Detail.FILL;
      // Leaves get three quarters of the width, but at least 1.5 pixels each. Gaps get the rest.
      cell = Math.max(1.5, 0.75 * WIDTH_OF_FILL / leaves);
      gap = cell / 3;
    }
    root = place(shape.root(), MARGIN);
    width = nextLeafLeft - gap + MARGIN;
    height = bottomOf(root) + MARGIN;
  }

  private static void collectLeaves(NodeShape node, List<NodeShape> leaves) {
    if (node.leaf()) {
      leaves.add(node);
    }
    node.children().forEach(child -> collectLeaves(child, leaves));
  }

  private static double bottomOf(Box box) {
    return box.children.isEmpty() ? box.bottom() : bottomOf(box.children.get(0));
  }

  /** Returns a key as it is shown in a node. */
  static String label(String key) {
    return key.length() <= MAX_LABEL_LENGTH ? key : key.substring(0, MAX_LABEL_LENGTH - 1) + "…";
  }

  private Box place(NodeShape node, double top) {
    return node.leaf() ? placeLeaf(node, top) : placeInner(node, top);
  }

  private Box placeLeaf(NodeShape node, double top) {
    double left = nextLeafLeft;
    int cells = detail == Detail.KEYS ? Math.max(1, node.keys().size()) : 1;
    nextLeafLeft += cells * cell + gap;
    List<Double> middles = new ArrayList<>();
    for (int i = 0; i < cells; i++) {
      middles.add(left + (i + 0.5) * cell);
    }
    double boxHeight = detail == Detail.KEYS ? ROW_HEIGHT : COLUMN_HEIGHT;
    return new Box(node, left, top, cells * cell, boxHeight, List.of(), middles, List.of());
  }

  private Box placeInner(NodeShape node, double top) {
    double boxHeight = detail == Detail.FILL ? ROW_HEIGHT / 3 : ROW_HEIGHT;
    double childTop =
        top + boxHeight + (detail == Detail.FILL ? BETWEEN_THIN_LEVELS : BETWEEN_LEVELS);
    List<Box> children = new ArrayList<>();
    for (NodeShape child : node.children()) {
      children.add(place(child, childTop));
    }
    Box first = children.get(0);
    Box last = children.getLast();
    return detail == Detail.KEYS
        ? compact(node, top, (first.middle() + last.middle()) / 2, children)
        : stretched(node, top, boxHeight, children);
  }

  /** Returns a node with alternating pointers and keys, as in textbooks. */
  private Box compact(NodeShape node, double top, double middle, List<Box> children) {
    double boxWidth = children.size() * PORT_WIDTH + node.keys().size() * cell;
    double left = middle - boxWidth / 2;
    List<Double> ports = new ArrayList<>();
    List<Double> separators = new ArrayList<>();
    for (int i = 0; i < children.size(); i++) {
      double port = left + i * (cell + PORT_WIDTH) + PORT_WIDTH / 2;
      ports.add(port);
      if (i < node.keys().size()) {
        separators.add(port + (PORT_WIDTH + cell) / 2);
      }
    }
    return new Box(node, left, top, boxWidth, ROW_HEIGHT, ports, separators, children);
  }

  /**
   * Returns a node as wide as everything below it, with each separator above the gap that it
   * represents.
   */
  private static Box stretched(NodeShape node, double top, double boxHeight, List<Box> children) {
    List<Double> ports = new ArrayList<>();
    List<Double> separators = new ArrayList<>();
    for (int i = 0; i < children.size(); i++) {
      ports.add(children.get(i).middle());
      if (i > 0) {
        Box before = children.get(i - 1);
        separators.add((before.left + before.width + children.get(i).left) / 2);
      }
    }
    double left = children.get(0).left;
    Box last = children.getLast();
    double boxWidth = last.left + last.width - left;
    return new Box(node, left, top, boxWidth, boxHeight, ports, separators, children);
  }
}
