package io.ashlar.examples.simulators.eviction;

import io.ashlar.examples.simulators.eviction.HitRatios.Curve;
import io.ashlar.examples.simulators.svg.Svg;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** Draws hit ratios over a logarithmic axis of sizes: one line for each policy. */
final class CurveChart {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 420;
  private static final int LEFT = 56;
  private static final int RIGHT = 150;
  private static final int TOP = 44;
  private static final int BOTTOM = 48;
  private static final int LABEL_HEIGHT = 15;

  private static final String HEAD =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>Hit ratios</title>
      <style>
      body { margin: 2rem auto; max-width: 900px; padding: 0 1rem; background: var(--paper);
        color: var(--ink); font: 15px/1.5 system-ui, "Segoe UI", sans-serif; }
      h2 { font-size: 1.1rem; margin: 2rem 0 0; } p { color: var(--soft); margin: .25rem 0; }
      figure { margin: 0; overflow-x: auto; } figure svg { min-width: 760px; }
      """;

  private final HitRatios result;
  private final double logMinSize;
  private final double logMaxSize;
  private final double lowest;
  private final double highest;
  private final Svg svg = new Svg();

  private CurveChart(HitRatios result) {
    this.result = result;
    logMinSize = Math.log(result.sizes().stream().mapToInt(size -> size).min().orElse(1));
    logMaxSize = Math.log(result.sizes().stream().mapToInt(size -> size).max().orElse(1));
    lowest = 10 * Math.floor(percents(result).min().orElse(0) / 10);
    highest = Math.max(lowest + 10, 10 * Math.ceil(percents(result).max().orElse(100) / 10));
  }

  private static DoubleStream percents(HitRatios result) {
    return result.curves().stream()
        .flatMap(curve -> curve.percents().stream())
        .mapToDouble(percent -> percent);
  }

  /** Returns a page with a chart for each trace. It loads no other files. */
  static String page(List<HitRatios> results) {
    StringBuilder page = new StringBuilder(HEAD + Svg.THEME + "</style>\n<h1>Hit ratios</h1>\n");
    for (HitRatios result : results) {
      page.append("<h2>" + Svg.escape(result.trace()) + "</h2>\n");
      page.append(String.format(Locale.ROOT, "<p>%,d requests</p>\n", result.requests()));
      page.append("<figure>" + new CurveChart(result).render() + "</figure>\n");
    }
    return page.append("</html>\n").toString();
  }

  private String render() {
    double step = highest - lowest > 50 ? 20 : 10;
    for (double percent = lowest; percent <= highest; percent += step) {
      svg.line("grid", LEFT, y(percent), WIDTH - RIGHT, y(percent));
      svg.text("small end", LEFT - 8, y(percent) + 4, (int) percent + " %");
    }
    for (int size : result.sizes()) {
      String label = String.format(Locale.ROOT, "%,d", size);
      svg.text("small middle", x(size), HEIGHT - BOTTOM + 20, label);
    }
    svg.text("small middle", (LEFT + WIDTH - RIGHT) / 2, HEIGHT - 8, "entries");

    // Each label is placed at the end of its line, and moved if it would overlap another label.
    List<Curve> fromTop =
        result.curves().stream().sorted(Comparator.comparingDouble(c -> -last(c))).toList();
    double nextFreeY = TOP;
    for (int i = 0; i < fromTop.size(); i++) {
      double lowestLabel = HEIGHT - BOTTOM - (fromTop.size() - 1 - i) * LABEL_HEIGHT;
      double label = Math.min(lowestLabel, Math.max(nextFreeY, y(last(fromTop.get(i)))));
      line(fromTop.get(i), label);
      nextFreeY = label + LABEL_HEIGHT;
    }
    String box = "0 0 " + WIDTH + " " + HEIGHT;
    return svg.inline("", "viewBox", box, "role", "img", "aria-label", result.trace());
  }

  private static double last(Curve curve) {
    return curve.percents().getLast();
  }

  private void line(Curve curve, double labelHeight) {
    Policy policy = curve.policy();
    String color = "c" + List.of(Policy.values()).indexOf(policy);
    double[] x = result.sizes().stream().mapToDouble(this::x).toArray();
    double[] y = curve.percents().stream().mapToDouble(this::y).toArray();
    svg.polyline(color + (policy == Policy.OPTIMAL ? " series dashed" : " series"), x, y);
    for (int at = 0; at < x.length; at++) {
      String tooltip =
          String.format(
              Locale.ROOT,
              "%s, %,d entries: %.2f %%",
              policy.label,
              result.sizes().get(at),
              curve.percents().get(at));
      svg.group("g", "", new Svg().title(tooltip).circle(color, x[at], y[at], 3));
    }
    String label = String.format(Locale.ROOT, "%s %.1f", policy.label, last(curve));
    svg.text(color, WIDTH - RIGHT + 12, labelHeight + 4, label);
  }

  private double x(int size) {
    double share =
        logMaxSize == logMinSize ? 1 : (Math.log(size) - logMinSize) / (logMaxSize - logMinSize);
    return LEFT + share * (WIDTH - RIGHT - LEFT);
  }

  private double y(double percent) {
    return HEIGHT - BOTTOM - (percent - lowest) / (highest - lowest) * (HEIGHT - BOTTOM - TOP);
  }
}
