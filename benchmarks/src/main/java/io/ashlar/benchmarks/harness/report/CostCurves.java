package io.ashlar.benchmarks.harness.report;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ashlar.testkit.svg.Svg;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Draws the cost of an operation against a size, with one panel for each benchmark. Sizes are on a
 * logarithmic axis and costs on a linear one from zero, so a cost of O(log n) is a straight line.
 */
final class CostCurves {
  private static final int COLUMNS = 3;
  private static final int WIDTH = 290;
  private static final int HEIGHT = 220;
  private static final int MARGIN = 40;
  private static final int TOP = 56;
  private static final int BASELINE = HEIGHT - 46;

  private record Point(String benchmark, String parameter, long size, double cost, String unit) {
    static Point parse(String line) {
      String[] fields = line.split(",", -1);
      return new Point(
          fields[0],
          fields[1],
          Long.parseLong(fields[2]),
          Double.parseDouble(fields[3]),
          fields[4]);
    }
  }

  private CostCurves() {}

  /** Draws the CSV file of {@code benchmarks/jmh/curves}, whose sizes ascend for each benchmark. */
  static String render(String csv) {
    Map<String, List<Point>> curves =
        csv.lines()
            .skip(1)
            .map(Point::parse)
            .collect(groupingBy(Point::benchmark, LinkedHashMap::new, toList()));
    Svg svg = new Svg();
    int panels = 0;
    for (List<Point> curve : curves.values()) {
      svg.group(
          "svg", "", panel(curve), "x", panels % COLUMNS * WIDTH, "y", panels / COLUMNS * HEIGHT);
      panels++;
    }
    int rows = (panels + COLUMNS - 1) / COLUMNS;
    return svg.document("The cost of an operation against size", COLUMNS * WIDTH, rows * HEIGHT);
  }

  private static Svg panel(List<Point> curve) {
    Point first = curve.get(0);
    double span = Math.log((double) curve.get(curve.size() - 1).size() / first.size());
    double highest = curve.stream().mapToDouble(Point::cost).max().orElseThrow();
    double[] x = new double[curve.size()];
    double[] y = new double[curve.size()];
    Svg svg = new Svg().line("grid", MARGIN, BASELINE, WIDTH - MARGIN, BASELINE);
    svg.text("middle", WIDTH / 2, 22, first.benchmark() + ", " + first.unit());
    svg.text("small middle", WIDTH / 2, BASELINE + 34, first.parameter());
    for (int i = 0; i < curve.size(); i++) {
      Point point = curve.get(i);
      x[i] = MARGIN + (WIDTH - 2 * MARGIN) * Math.log((double) point.size() / first.size()) / span;
      y[i] = BASELINE - (BASELINE - TOP) * point.cost() / highest;
      svg.circle("c2", x[i], y[i], 4).text("end", x[i], y[i] - 9, Figures.number(point.cost()));
      svg.text(
          "small middle", x[i], BASELINE + 18, String.format(Locale.ROOT, "%,d", point.size()));
    }
    return svg.polyline("series c2", x, y);
  }
}
