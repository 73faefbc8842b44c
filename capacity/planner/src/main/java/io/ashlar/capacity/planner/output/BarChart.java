package io.ashlar.capacity.planner.output;

import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Bars from the left, each with its value at the end and its 90% interval as a whisker. */
final class BarChart {
  private static final double MIN_WIDTH = 760;
  private static final double MIN_BAR = 240;
  private static final double ROW = 28;

  /** One bar. The ends of its interval equal the value if it is certain. */
  record Bar(String name, double value, double low, double high, String text) {}

  private BarChart() {}

  static Svg draw(String title, List<Bar> bars) {
    double names = bars.stream().mapToDouble(bar -> Svg.width(bar.name())).max().orElse(0) + 12;
    double texts = bars.stream().mapToDouble(bar -> Svg.width(bar.text())).max().orElse(0) + 12;
    double width = Math.max(Math.max(MIN_WIDTH, 1.1 * Svg.width(title)), names + MIN_BAR + texts);
    Svg svg = new Svg(width, 34 + ROW * bars.size(), title);
    svg.text("strong", "start", 0, 16, title);
    double max = bars.stream().mapToDouble(BarChart::end).max().orElse(0);
    DoubleUnaryOperator x =
        value ->
            names + (max > 0 ? (width - names - texts) * Math.max(0, Math.min(1, value / max)) : 0);
    double y = 30;
    for (Bar bar : bars) {
      svg.text("soft", "end", names - 10, y + 15, bar.name());
      svg.rectangle(
          "bar", names, y + 3, Math.max(1, x.applyAsDouble(bar.value()) - names), ROW - 11, 2);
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
      y += ROW;
    }
    return svg;
  }

  private static double end(Bar bar) {
    return Double.isFinite(bar.high()) ? Math.max(bar.value(), bar.high()) : bar.value();
  }
}
