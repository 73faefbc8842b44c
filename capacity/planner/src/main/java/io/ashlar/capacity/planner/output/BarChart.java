package io.ashlar.capacity.planner.output;

import java.util.List;
import java.util.function.DoubleUnaryOperator;

/**
 * Draws a horizontal bar chart. Each bar has its value at the end, and its 90% interval as a
 * whisker. All lengths and offsets are in pixels.
 */
final class BarChart {
  private static final double MIN_WIDTH = 760;
  private static final double MIN_BAR_WIDTH = 240;
  private static final double ROW_HEIGHT = 28;

  /** One bar. The ends of its interval equal the value if it is certain. */
  record Bar(String name, double value, double low, double high, String text) {}

  private BarChart() {}

  static Svg draw(String title, List<Bar> bars) {
    double nameColumnWidth =
        bars.stream().mapToDouble(bar -> Svg.width(bar.name())).max().orElse(0) + 12;
    double valueColumnWidth =
        bars.stream().mapToDouble(bar -> Svg.width(bar.text())).max().orElse(0) + 12;
    double width =
        Math.max(
            Math.max(MIN_WIDTH, 1.1 * Svg.width(title)),
            nameColumnWidth + MIN_BAR_WIDTH + valueColumnWidth);
    Svg svg = new Svg(width, 34 + ROW_HEIGHT * bars.size(), title);
    svg.text("strong", "start", 0, 16, title);
    double max = bars.stream().mapToDouble(BarChart::end).max().orElse(0);
    DoubleUnaryOperator x =
        value ->
            nameColumnWidth
                + (max > 0
                    ? (width - nameColumnWidth - valueColumnWidth) * Math.clamp(value / max, 0, 1)
                    : 0);
    double y = 30;
    for (Bar bar : bars) {
      svg.text("soft", "end", nameColumnWidth - 10, y + 15, bar.name());
      svg.rectangle(
          "bar",
          nameColumnWidth,
          y + 3,
          Math.max(1, x.applyAsDouble(bar.value()) - nameColumnWidth),
          ROW_HEIGHT - 11,
          2);
      double right = x.applyAsDouble(Math.max(bar.value(), bar.high()));
      if (bar.low() < bar.high()) {
        svg.path(
            "whisker",
            "M%s %s v8 m0 -4 H%s m0 -4 v8"
                .formatted(
                    Svg.at(x.applyAsDouble(bar.low())),
                    Svg.at(y + 7.5),
                    Svg.at(x.applyAsDouble(bar.high()))));
      }
      svg.text("", "start", right + 9, y + 16, bar.text());
      y += ROW_HEIGHT;
    }
    return svg;
  }

  private static double end(Bar bar) {
    return Double.isFinite(bar.high()) ? Math.max(bar.value(), bar.high()) : bar.value();
  }
}
