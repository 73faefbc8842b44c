package io.ashlar.benchmarks.simulators.eviction;

import io.ashlar.benchmarks.simulators.eviction.Played.Curve;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/**
 * The curves of one trace as an SVG of its own: hits in percent over the size, which grows by
 * factors; one line a rule, named where it ends.
 */
final class CurveChart {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 420;
  private static final int LEFT = 56;
  private static final int RIGHT = 150;
  private static final int TOP = 44;
  private static final int BOTTOM = 48;
  private static final int LABEL_HEIGHT = 15;

  private final Played played;
  private final double least;
  private final double most;
  private final double lowest;
  private final double highest;
  private final Formatter out = new Formatter(Locale.ROOT);

  private CurveChart(Played played) {
    this.played = played;
    least = Math.log(played.sizes().stream().mapToInt(size -> size).min().orElse(1));
    most = Math.log(played.sizes().stream().mapToInt(size -> size).max().orElse(1));
    lowest = 10 * Math.floor(percents(played).min().orElse(0) / 10);
    highest = Math.max(lowest + 10, 10 * Math.ceil(percents(played).max().orElse(100) / 10));
  }

  private static java.util.stream.DoubleStream percents(Played played) {
    return played.curves().stream()
        .flatMap(curve -> curve.percents().stream())
        .mapToDouble(percent -> percent);
  }

  /** The picture; its colours are the page's, see {@link CurvesPage}. */
  static String render(Played played) {
    return new CurveChart(played).render();
  }

  private String render() {
    out.format(
        "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"hit ratios of %s\">%n",
        WIDTH, HEIGHT, CurvesPage.escaped(played.trace()));
    grid();
    int[] labels = labelHeights();
    for (int i = 0; i < played.curves().size(); i++) {
      line(played.curves().get(i), labels[i]);
    }
    out.format("</svg>%n");
    return out.toString();
  }

  private void grid() {
    double step = highest - lowest > 50 ? 20 : 10;
    for (double percent = lowest; percent <= highest; percent += step) {
      out.format(
          "<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>%n",
          LEFT, WIDTH - RIGHT, y(percent), y(percent));
      out.format(
          "<text x=\"%d\" y=\"%.1f\" class=\"tick\" text-anchor=\"end\">%.0f %%</text>%n",
          LEFT - 8, y(percent) + 4, percent);
    }
    for (int size : played.sizes()) {
      out.format(
          "<text x=\"%.1f\" y=\"%d\" class=\"tick\" text-anchor=\"middle\">%,d</text>%n",
          x(size), HEIGHT - BOTTOM + 20, size);
    }
    out.format(
        "<text x=\"%d\" y=\"%d\" class=\"tick\" text-anchor=\"middle\">entries</text>%n",
        (LEFT + WIDTH - RIGHT) / 2, HEIGHT - 8);
  }

  /** Names stand where their lines end, pushed apart so that none covers another. */
  private int[] labelHeights() {
    List<Curve> curves = played.curves();
    Integer[] fromTop = new Integer[curves.size()];
    for (int i = 0; i < fromTop.length; i++) {
      fromTop[i] = i;
    }
    java.util.Arrays.sort(
        fromTop, java.util.Comparator.comparingDouble(i -> y(last(curves.get(i)))));
    int[] heights = new int[curves.size()];
    int free = TOP;
    for (int i : fromTop) {
      heights[i] = Math.max(free, (int) y(last(curves.get(i))));
      free = heights[i] + LABEL_HEIGHT;
    }
    int over = free - LABEL_HEIGHT - (HEIGHT - BOTTOM);
    for (int i = fromTop.length - 1; i >= 0 && over > 0; i--) {
      int ceiling = HEIGHT - BOTTOM - (fromTop.length - 1 - i) * LABEL_HEIGHT;
      heights[fromTop[i]] = Math.min(heights[fromTop[i]], ceiling);
    }
    return heights;
  }

  private static double last(Curve curve) {
    return curve.percents().get(curve.percents().size() - 1);
  }

  private void line(Curve curve, int labelHeight) {
    String style = "r-" + curve.rule().name().toLowerCase(Locale.ROOT).replace('_', '-');
    out.format("<g class=\"%s\"><polyline points=\"", style);
    for (int at = 0; at < played.sizes().size(); at++) {
      out.format("%.1f,%.1f ", x(played.sizes().get(at)), y(curve.percents().get(at)));
    }
    out.format("\"/>");
    for (int at = 0; at < played.sizes().size(); at++) {
      out.format(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\"><title>%s, %,d entries: %.2f"
              + " %%</title></circle>",
          x(played.sizes().get(at)),
          y(curve.percents().get(at)),
          curve.rule().label(),
          played.sizes().get(at),
          curve.percents().get(at));
    }
    out.format(
        "<text x=\"%d\" y=\"%d\">%s %.1f</text></g>%n",
        WIDTH - RIGHT + 12, labelHeight + 4, curve.rule().label(), last(curve));
  }

  private double x(int size) {
    double share = most == least ? 1 : (Math.log(size) - least) / (most - least);
    return LEFT + share * (WIDTH - RIGHT - LEFT);
  }

  private double y(double percent) {
    return HEIGHT - BOTTOM - (percent - lowest) / (highest - lowest) * (HEIGHT - BOTTOM - TOP);
  }
}
