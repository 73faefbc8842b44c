package io.ashlar.storage.btree.picture;

import java.util.ArrayList;
import java.util.List;

/** Renders a tree in the Graphviz language, as tables with a port for each pointer. */
final class DotDrawing {
  private final StringBuilder dot = new StringBuilder();
  private final List<Integer> leaves = new ArrayList<>();

  private DotDrawing() {}

  static String of(TreeShape shape) {
    DotDrawing drawing = new DotDrawing();
    drawing.draw(shape.root());
    return "digraph btree {\n"
        + "  node [shape=plain, fontname=\"monospace\"];\n"
        + "  edge [arrowsize=0.6];\n"
        + drawing.dot
        + drawing.leavesOnOneLine()
        + "}\n";
  }

  private void draw(NodeShape node) {
    dot.append("  n").append(node.id()).append(" [label=<").append(label(node)).append(">];\n");
    if (node.leaf()) {
      leaves.add(node.id());
      if (node.next() != 0) {
        dot.append("  n").append(node.id()).append(" -> n").append(node.next());
        dot.append(" [style=dashed, constraint=false];\n");
      }
    }
    for (int i = 0; i < node.children().size(); i++) {
      NodeShape child = node.children().get(i);
      dot.append("  n").append(node.id()).append(":p").append(i);
      dot.append(" -> n").append(child.id()).append(";\n");
      draw(child);
    }
  }

  /**
   * Returns a node's label as an HTML table. The shape "record" would be simpler, but Graphviz
   * loses the links between adjacent nodes of that shape.
   */
  private static String label(NodeShape node) {
    StringBuilder label = new StringBuilder("<table border=\"0\" cellborder=\"1\"");
    label.append(" cellspacing=\"0\" cellpadding=\"5\"><tr>");
    for (int i = 0; i < node.keys().size(); i++) {
      appendPort(label, node, i);
      String key = MarkupText.escaped(TreeLayout.label(node.keys().get(i)));
      label.append("<td>").append(key.isBlank() ? "&#160;" : key).append("</td>");
    }
    appendPort(label, node, node.keys().size());
    if (node.leaf() && node.keys().isEmpty()) {
      label.append("<td></td>");
    }
    return label.append("</tr></table>").toString();
  }

  private static void appendPort(StringBuilder label, NodeShape node, int index) {
    if (!node.leaf()) {
      label.append("<td port=\"p").append(index).append("\"></td>");
    }
  }

  private String leavesOnOneLine() {
    StringBuilder rank = new StringBuilder("  { rank=same;");
    leaves.forEach(leaf -> rank.append(" n").append(leaf).append(';'));
    return rank.append(" }\n").toString();
  }
}
