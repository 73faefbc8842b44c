package io.ashlar.examples.tuning;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A flame graph (Gregg, 2016): merged stacks, each frame as wide as its share of the total. Callers
 * are below the methods that they call. The order from left to right means nothing.
 */
final class FlameGraph {
  private static final int WIDTH = 1_000;
  private static final int ROW = 17;
  private static final int TITLE = 26;
  private static final double MIN_WIDTH = 3;
  private static final double CHARACTER_WIDTH = 6.7;

  private static final class Frame {
    final Map<String, Frame> callees = new TreeMap<>();
    long weight;
  }

  private final Frame root = new Frame();

  /** Adds a stack, the outermost method first. */
  void add(List<String> stack, long weight) {
    Frame frame = root;
    frame.weight += weight;
    for (String method : stack) {
      frame = frame.callees.computeIfAbsent(method, any -> new Frame());
      frame.weight += weight;
    }
  }

  String toSvg(String title) {
    int height = TITLE + ROW * depth(root);
    StringBuilder svg = new StringBuilder();
    svg.append(
        String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"monospace\" font-size=\"11\">\n",
            WIDTH,
            height));
    svg.append(
        String.format(
            Locale.ROOT,
            "<rect width=\"100%%\" height=\"100%%\" fill=\"#fff\"/><text x=\"4\" y=\"16\" font-size=\"13\">%s</text>\n",
            escape(title)));
    draw(root, 0, height - ROW, svg);
    return svg.append("</svg>\n").toString();
  }

  private double width(Frame frame) {
    return (double) WIDTH * frame.weight / root.weight;
  }

  private int depth(Frame frame) {
    return frame.callees.values().stream()
        .filter(callee -> width(callee) >= MIN_WIDTH)
        .mapToInt(callee -> 1 + depth(callee))
        .max()
        .orElse(0);
  }

  private void draw(Frame caller, double left, int y, StringBuilder svg) {
    double x = left;
    for (Map.Entry<String, Frame> callee : caller.callees.entrySet()) {
      double width = width(callee.getValue());
      if (width >= MIN_WIDTH) {
        String method = callee.getKey();
        String label =
            String.format(
                Locale.ROOT,
                "%s %.0f %%",
                method.replaceFirst("^([a-z0-9]+\\.)+", ""),
                100 * width / WIDTH);
        String shown =
            label.substring(
                0, Math.min(label.length(), (int) ((width - MIN_WIDTH) / CHARACTER_WIDTH)));
        svg.append(
            String.format(
                Locale.ROOT,
                "<g><title>%s</title><rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>",
                escape(label),
                x,
                y,
                width - 1,
                ROW - 1,
                color(method)));
        svg.append(
            String.format(
                Locale.ROOT,
                "<text x=\"%.1f\" y=\"%d\">%s</text></g>\n",
                x + 2,
                y + 12,
                shown.length() < 4 ? "" : escape(shown)));
        draw(callee.getValue(), x, y - ROW, svg);
      }
      x += width;
    }
  }

  /** The service is orange, libraries are yellow, and waits are blue. */
  private static String color(String method) {
    if (method.startsWith("[")) {
      return "#9cc7f2";
    }
    return method.startsWith(FlameGraph.class.getPackageName()) ? "#f7a35c" : "#f5e1a4";
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }
}
