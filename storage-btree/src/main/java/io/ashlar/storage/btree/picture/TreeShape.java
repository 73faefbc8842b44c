package io.ashlar.storage.btree.picture;

/**
 * An immutable description of a whole tree at one moment, from which images can be rendered.
 *
 * @param order the maximum number of children of an inner node, at least 3
 * @param leafCapacity the maximum number of entries in a leaf, at least 1
 * @param height the number of levels, including the root and the leaves: 1 if the root is a leaf
 * @param size the number of entries in the tree
 * @param root the root node, which is an empty leaf if there are no entries
 */
public record TreeShape(int order, int leafCapacity, int height, int size, NodeShape root) {

  /**
   * Returns the tree as text, with the keys of each node in brackets and one line per level,
   * starting at the root. A bar separates the children of different parents:
   *
   * <pre>
   * [5, 9]
   * [3] [7] [11, 13]
   * [1] [3] | [5] [7] | [9] [11] [13, 15]
   * </pre>
   *
   * @return the lines, each with a line terminator
   */
  public String toText() {
    return TextDrawing.of(this);
  }

  /**
   * Returns the tree in the Graphviz language, from which {@code dot -Tsvg} renders an image.
   *
   * @return a directed graph
   */
  public String toDot() {
    return DotDrawing.of(this);
  }

  /**
   * Returns an SVG image for browsers, which follows the user's light or dark color scheme. It
   * shows keys, pointers, the links between leaves, and how full each node is. In a tree with many
   * leaves, only the first and last key of each are shown. With hundreds of leaves, no keys are
   * shown.
   *
   * @return an SVG document
   */
  public String toSvg() {
    return SvgDrawing.of(this);
  }
}
