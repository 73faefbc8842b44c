package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityFit;
import java.util.List;

/**
 * Draws a load test with its fitted curve; beyond the highest load measured, the curve is dashed.
 */
public final class ScalabilityChart {
  private static final double WIDTH = 760;
  private static final double HEIGHT = 400;
  private static final double LEFT = 78;
  private static final double TOP = 40;
  private static final double RIGHT = WIDTH - 24;
  private static final double BOTTOM = HEIGHT - 48;
  private static final int CURVE_SEGMENTS = 160;

  /** Loads that span more than this factor are drawn on a logarithmic axis. */
  private static final double LOG_AXIS_RATIO = 30;

  private final ScalabilityAnalysis analysis;
  private final ScalabilityFit fit;
  private final double[] loadTicks;
  private final double[] throughputTicks;
  private final double minLoad;
  private final double maxLoad;
  private final boolean isLogarithmic;
  private final double maxThroughput;

  private ScalabilityChart(ScalabilityAnalysis analysis) {
    this.analysis = analysis;
    this.fit = analysis.best();
    List<LoadPoint> points = analysis.points();
    double maxMeasuredLoad = points.getLast().load();
    this.isLogarithmic = maxMeasuredLoad >= LOG_AXIS_RATIO * points.get(0).load();
    this.loadTicks =
        isLogarithmic
            ? Axis.logarithmic(points.get(0).load(), maxMeasuredLoad)
            : Axis.linear(
                Math.min(2 * maxMeasuredLoad, Math.max(maxMeasuredLoad, fit.peakLoad().orElse(0))));
    this.minLoad = loadTicks[0];
    this.maxLoad = Axis.last(loadTicks);
    double highest = points.stream().mapToDouble(LoadPoint::throughput).max().orElse(1);
    double fitted = fit.throughput(Math.min(maxLoad, fit.peakLoad().orElse(maxLoad)));
    this.throughputTicks = Axis.linear(Math.max(highest, fitted));
    this.maxThroughput = Axis.last(throughputTicks);
  }

  /** {@return the picture as a file} */
  public static String file(ScalabilityAnalysis analysis, String title) {
    return new ScalabilityChart(analysis).draw(title).file();
  }

  private Svg draw(String title) {
    Svg svg = new Svg(WIDTH, HEIGHT, title);
    svg.text("strong", "start", LEFT, 20, title + ": " + fit.law().title());
    for (double load : loadTicks) {
      svg.text("soft", "middle", x(load), BOTTOM + 20, NumberFormatter.number(load));
    }
    for (double throughput : throughputTicks) {
      svg.path("axis", "M%s %s H%s".formatted(Svg.at(LEFT), Svg.at(y(throughput)), Svg.at(RIGHT)));
      svg.text("soft", "end", LEFT - 8, y(throughput) + 4, NumberFormatter.number(throughput));
    }
    svg.text("soft", "middle", (LEFT + RIGHT) / 2, HEIGHT - 8, "load");
    svg.text("soft", "start", 4, TOP - 12, "throughput");
    double maxMeasuredLoad = analysis.points().getLast().load();
    svg.path("curve", curve(Math.max(1, minLoad), Math.min(maxMeasuredLoad, maxLoad)));
    if (maxLoad > maxMeasuredLoad) {
      svg.path("curve beyond", curve(maxMeasuredLoad, maxLoad));
    }
    fit.peakLoad()
        .ifPresent(peak -> {
          if (peak >= minLoad && peak <= maxLoad) {
            double top = y(fit.throughput(peak));
            svg.path("mark", "M%s %s V%s".formatted(Svg.at(x(peak)), Svg.at(top), Svg.at(BOTTOM)));
            svg.text(
                "label",
                "middle",
                x(peak),
                top - 16,
                "peak " + formatRounded(fit.throughput(peak)) + " at " + formatRounded(peak));
          }
        });
    for (LoadPoint point : analysis.points()) {
      svg.circle("point", x(point.load()), y(point.throughput()), 4);
    }
    return svg;
  }

  private String curve(double from, double to) {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i <= CURVE_SEGMENTS; i++) {
      double fraction = (double) i / CURVE_SEGMENTS;
      double load =
          isLogarithmic ? from * Math.pow(to / from, fraction) : from + (to - from) * fraction;
      path.append(i == 0 ? "M" : " L")
          .append(Svg.at(x(load)))
          .append(' ')
          .append(Svg.at(y(fit.throughput(Math.max(1, load)))));
    }
    return path.toString();
  }

  private double x(double load) {
    double fraction =
        isLogarithmic ? log2(load / minLoad) / log2(maxLoad / minLoad) : load / maxLoad;
    return LEFT + (RIGHT - LEFT) * fraction;
  }

  private double y(double throughput) {
    return BOTTOM - (BOTTOM - TOP) * Math.clamp(throughput / maxThroughput, 0, 1);
  }

  private static String formatRounded(double value) {
    return value < 10
        ? NumberFormatter.rounded(value, 2)
        : NumberFormatter.number(Math.rint(value));
  }

  private static double log2(double value) {
    return Math.log(value) / Math.log(2);
  }
}
