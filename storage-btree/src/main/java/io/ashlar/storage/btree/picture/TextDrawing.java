package io.ashlar.storage.btree.picture;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Renders a tree as text, with one line per level. A bar separates the children of different
 * parents.
 */
final class TextDrawing {
  private TextDrawing() {}

  static String of(TreeShape shape) {
    StringBuilder text = new StringBuilder();
    List<List<NodeShape>> level = List.of(List.of(shape.root()));
    while (!level.isEmpty()) {
      List<List<NodeShape>> below = new ArrayList<>();
      StringJoiner families = new StringJoiner(" | ", "", "\n");
      for (List<NodeShape> family : level) {
        StringJoiner nodes = new StringJoiner(" ");
        for (NodeShape node : family) {
          nodes.add(node.keys().toString());
          if (!node.leaf()) {
            below.add(node.children());
          }
        }
        families.add(nodes.toString());
      }
      text.append(families);
      level = below;
    }
    return text.toString();
  }
}
