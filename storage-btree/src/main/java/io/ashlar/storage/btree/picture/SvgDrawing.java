package io.ashlar.storage.btree.picture;

import io.ashlar.storage.btree.picture.TreeLayout.Box;
import io.ashlar.storage.btree.picture.TreeLayout.Detail;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Renders a tree as a self-contained SVG image that follows the reader's light or dark color
 * scheme.
 *
 * <p>The image shows keys, pointers, the links between leaves, and how full each node is. A colored
 * bar along a node's lower edge shows how full it is. If a leaf has no space for all its keys, the
 * leaf itself is colored instead, from the bottom up.
 */
final class SvgDrawing {
  /** The style shared by images and films. */
  static final String STYLE =
      """
      .tree { --ink: #1d2738; --line: #61718b; --paper: #ffffff; --leaf: #fbfcfe;
        --inner: #e9eef6; --fill: #2a9d8f; --link: #b8622f; --mark: #d1495b; }
      @media (prefers-color-scheme: dark) {
        .tree { --ink: #e8edf5; --line: #90a1bb; --paper: #131821; --leaf: #1a212d;
          --inner: #273245; --fill: #38b2a3; --link: #e39a67; --mark: #ff7688; }
      }
      .tree text { font: 13px ui-monospace, Menlo, Consolas, monospace; text-anchor: middle;
        fill: var(--ink); }
      .tree .more { font-size: 11px; fill: var(--line); }
      .tree .summary { font: 12px system-ui, sans-serif; text-anchor: start; fill: var(--line); }
      .tree .paper { fill: var(--paper); }
      .tree .node { fill: var(--leaf); stroke: var(--line); }
      .tree .inner { fill: var(--inner); }
      .tree .marked { stroke: var(--mark); stroke-width: 3; }
      .tree .full { fill: var(--fill); }
      .tree .part { fill: var(--fill); fill-opacity: .3; }
      .tree .rule { stroke: var(--line); stroke-opacity: .5; }
      .tree .pointer { fill: none; stroke: var(--line); }
      .tree .port { fill: var(--line); }
      .tree .link { stroke: var(--link); stroke-width: 1.4; }
      .tree .tip { fill: var(--link); }
      """;

  private static final double CAPTION_HEIGHT = 26;
  private static final double MIN_WIDTH = 360;
  private static final double GAUGE_HEIGHT = 4;

  private final TreeShape shape;
  private final TreeLayout layout;
  private final Set<Integer> marked;
  private final StringBuilder svg = new StringBuilder();
  private final Map<Integer, Box> leaves = new LinkedHashMap<>();

  private SvgDrawing(TreeShape shape, Set<Integer> marked) {
    this.shape = shape;
    this.layout = new TreeLayout(shape);
    this.marked = marked;
  }

  /** Returns a standalone image. */
  static String of(TreeShape shape) {
    return new SvgDrawing(shape, Set.of()).draw("<style>\n" + STYLE + "</style>\n");
  }

  /** Returns an image for a page that already contains the style, with some nodes marked. */
  static String within(TreeShape shape, Set<Integer> marked) {
    return new SvgDrawing(shape, marked).draw("");
  }

  private String draw(String style) {
    double width = Math.max(layout.width, MIN_WIDTH);
    double height = layout.height + CAPTION_HEIGHT;
    double left = (layout.width - width) / 2;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' class='tree' role='img' width='%.0f'"
            + " height='%.0f' viewBox='%.1f 0 %.1f %.1f'>",
        width, height, left, width, height);
    svg.append(style);
    add("<title>%s</title>", summary());
    add("<rect class='paper' x='%.1f' width='%.1f' height='%.1f'/>", left, width, height);
    drawNode(layout.root);
    if (layout.detail != Detail.FILL) {
      drawPointers(layout.root);
      leaves.values().forEach(this::drawLink);
    }
    add("<text class='summary' x='%.1f' y='%.1f'>%s</text>", left + 16, height - 12, summary());
    return svg.append("</svg>\n").toString();
  }

  private void drawNode(Box box) {
    NodeShape node = box.node();
    String kind = node.leaf() ? "node" : "node inner";
    drawArea(marked.contains(node.id()) ? kind + " marked" : kind, box, box.height(), box.width());
    if (layout.detail == Detail.KEYS || !node.leaf()) {
      drawArea("full", box, Math.min(GAUGE_HEIGHT, box.height() / 2), box.width() * fill(node));
    } else {
      drawArea(
          layout.detail == Detail.FILL ? "full" : "part",
          box,
          box.height() * fill(node),
          box.width());
    }
    if (layout.detail == Detail.ENDS && node.leaf()) {
      drawEnds(box);
    } else if (layout.detail != Detail.FILL) {
      drawKeys(box);
    }
    if (node.leaf()) {
      leaves.put(node.id(), box);
    }
    box.children().forEach(this::drawNode);
  }

  private static double fill(NodeShape node) {
    return Math.min(1, node.fill());
  }

  /** Draws the lower part of a node. */
  private void drawArea(String kind, Box box, double height, double width) {
    add(
        "<rect class='%s' x='%.1f' y='%.1f' width='%.1f' height='%.1f'/>",
        kind, box.left(), box.bottom() - height, width, height);
  }

  private void drawKeys(Box box) {
    List<String> keys = box.node().keys();
    for (int i = 0; i < keys.size(); i++) {
      drawText("key", box.separators().get(i), box.top() + 18, keys.get(i));
      if (i > 0 && box.node().leaf()) {
        double between = (box.separators().get(i - 1) + box.separators().get(i)) / 2;
        add(
            "<path class='rule' d='M%.1f %.1fV%.1f'/>",
            between, box.top(), box.bottom() - GAUGE_HEIGHT);
      }
    }
  }

  private void drawEnds(Box box) {
    List<String> keys = box.node().keys();
    if (!keys.isEmpty()) {
      drawText("key", box.middle(), box.top() + 18, keys.get(0));
    }
    if (keys.size() > 1) {
      drawText("key", box.middle(), box.bottom() - 9, keys.getLast());
    }
    if (keys.size() > 2) {
      drawText("more", box.middle(), box.top() + box.height() / 2 + 4, "+" + (keys.size() - 2));
    }
  }

  private void drawText(String kind, double x, double y, String text) {
    add(
        "<text class='%s' x='%.1f' y='%.1f'>%s</text>",
        kind, x, y, MarkupText.escaped(TreeLayout.label(text)));
  }

  private void drawPointers(Box parent) {
    for (int i = 0; i < parent.children().size(); i++) {
      Box child = parent.children().get(i);
      double port = parent.ports().get(i);
      double start = parent.top() + parent.height() / 2 - 1;
      double bend = (parent.bottom() + child.top()) / 2;
      add(
          "<path class='pointer' d='M%.1f %.1fV%.1fC%.1f %.1f %.1f %.1f %.1f %.1f'/>",
          port,
          start,
          parent.bottom(),
          port,
          bend,
          child.middle(),
          bend,
          child.middle(),
          child.top());
      add("<circle class='port' cx='%.1f' cy='%.1f' r='2.4'/>", port, start);
      drawPointers(child);
    }
  }

  private void drawLink(Box leaf) {
    Box next = leaves.get(leaf.node().next());
    if (next != null) {
      double y = leaf.top() + leaf.height() / 2;
      double tip = next.left() - 1;
      add("<path class='link' d='M%.1f %.1fH%.1f'/>", leaf.left() + leaf.width(), y, tip - 4);
      add("<path class='tip' d='M%.1f %.1fl-6 -3.5v7z'/>", tip, y);
    }
  }

  private String summary() {
    int leafCount = layout.leaves;
    return String.format(
        Locale.ROOT,
        "order %d · height %d · %,d entries in %,d %s, %.0f %% full",
        shape.order(),
        shape.height(),
        shape.size(),
        leafCount,
        leafCount == 1 ? "leaf" : "leaves",
        100.0 * shape.size() / ((double) leafCount * shape.leafCapacity()));
  }

  @SuppressWarnings("AnnotateFormatMethod") // not worth a dependency
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
