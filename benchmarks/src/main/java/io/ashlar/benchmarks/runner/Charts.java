package io.ashlar.benchmarks.runner;

import static io.ashlar.benchmarks.runner.ResultTable.format;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.StringJoiner;

/** Draws results as SVG images that suit light and dark pages. */
public final class Charts {
  private static final int WIDTH = 900;
  private static final int ROW_HEIGHT = 40;

  /** The horizontal position of the ratio 1, and the distance of the ratio 2 from it. */
  private static final int LEVEL_X = 580;

  private static final int PIXELS_PER_DOUBLING = 50;
  private static final double MIN_RATIO = 0.125;
  private static final double MAX_RATIO = 16;

  private static final int PANEL_WIDTH = 300;
  private static final int PANEL_HEIGHT = 190;
  private static final int PLOT_WIDTH = 370;
  private static final int PLOT_HEIGHT = 180;
  private static final int PLOT_BOTTOM = 240;

  private static final String STYLE =
      """
      <style>
      svg { font: 13px system-ui, sans-serif }
      rect.page { fill: #fff } text { fill: #1f2328 } line { stroke: #d1d9e0 }
      .win { fill: #1a7f37 } .loss { fill: #cf222e } .inconclusive { fill: #818b98 }
      text.title { font-weight: 600 }
      line.range { stroke: #1f2328 } line.curve { stroke: #1a7f37; stroke-width: 2 }
      polyline { fill: none; stroke-width: 2 }
      .series0 { stroke: #2da44e } .series1 { stroke: #818b98; stroke-dasharray: 5 3 }
      @media (prefers-color-scheme: dark) {
        rect.page { fill: #0d1117 } text { fill: #e6edf3 } line { stroke: #3d444d }
        line.range { stroke: #e6edf3 }
      }
      </style>
      <rect class="page" width="100%" height="100%"/>
      """;

  private final StringBuilder body = new StringBuilder();

  private Charts() {}

  /** Draws one bar for each of the nine libraries that has a peer. */
  static String overview(List<LibrarySummary> libraries) {
    return bars(
        libraries.stream()
            .filter(LibrarySummary::isCoreLibrary)
            .map(library -> new Bar(library.folder(), library.headline()))
            .toList());
  }

  /** Draws one bar for each result that has a peer. */
  static String ratios(List<Comparison> results) {
    return bars(
        results.stream().filter(Comparison::hasPeer).map(row -> new Bar("Ashlar", row)).toList());
  }

  private record Bar(String subject, Comparison result) {}

  /** Draws ratios on a logarithmic axis, each with the range of its single rounds. */
  private static String bars(List<Bar> bars) {
    Charts chart = new Charts();
    int bottom = 50 + bars.size() * ROW_HEIGHT;
    chart.text(LEVEL_X - 8, 16, "end", "← the peer is faster");
    chart.text(LEVEL_X + 8, 16, "start", "Ashlar is faster →");
    for (double tick = MIN_RATIO; tick <= MAX_RATIO; tick *= 2) {
      chart.line("grid", ratioX(tick), 44, ratioX(tick), bottom);
      chart.text(
          ratioX(tick), 38, "middle", (tick < 1 ? "1/" + format(1 / tick) : format(tick)) + "×");
    }
    int top = 50;
    for (Bar bar : bars) {
      chart.bar(bar.subject(), bar.result(), top);
      top += ROW_HEIGHT;
    }
    return chart.toSvg(bottom + 8);
  }

  private void bar(String subject, Comparison row, int top) {
    int end = ratioX(row.ratio());
    String kind = row.isInconclusive() ? "inconclusive" : row.ratio() > 1 ? "win" : "loss";
    body.append(
        "<text class=\"title\" x=\"8\" y=\"%s\">%s</text>\n"
            .formatted(top + 15, escape(subject + " vs. " + row.peer())));
    text(8, top + 31, "start", row.fullLabel());
    body.append(
        "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"18\"/>\n"
            .formatted(
                kind, Math.min(end, LEVEL_X), top + 9, Math.max(2, Math.abs(end - LEVEL_X))));
    line("range", ratioX(row.lowestRatio()), top + 18, ratioX(row.highestRatio()), top + 18);
    int right = Math.max(LEVEL_X, Math.max(end, ratioX(row.highestRatio())));
    String remark = row.isInconclusive() ? ", inconclusive" : row.isNoisy() ? ", noisy" : "";
    text(right + 6, top + 22, "start", ResultTable.formatRatio(row.ratio()) + "×" + remark);
  }

  /** Ratios beyond the ends of the axis are drawn at those ends. */
  private static int ratioX(double ratio) {
    double doublings = Math.log(Math.clamp(ratio, MIN_RATIO, MAX_RATIO)) / Math.log(2);
    return LEVEL_X + (int) Math.round(doublings * PIXELS_PER_DOUBLING);
  }

  /** Draws Ashlar's result against the size, for each case that varies one numeric parameter. */
  static String curves(List<Comparison> results) {
    Collection<List<Comparison>> cases =
        results.stream()
            .filter(row -> row.variant().matches("\\w+=\\d+.*"))
            .collect(groupingBy(Comparison::name, LinkedHashMap::new, toList()))
            .values();
    Charts chart = new Charts();
    int panel = 0;
    for (List<Comparison> rows : cases) {
      String peer = rows.get(0).peer();
      List<Comparison> points = rows.stream().filter(row -> row.peer().equals(peer)).toList();
      chart.curve(points, panel % 3 * PANEL_WIDTH, panel / 3 * PANEL_HEIGHT);
      panel++;
    }
    return chart.toSvg((panel + 2) / 3 * PANEL_HEIGHT);
  }

  private void curve(List<Comparison> points, int left, int top) {
    Comparison first = points.get(0);
    double max = points.stream().mapToDouble(Comparison::ours).max().orElseThrow();
    int baseline = top + PANEL_HEIGHT - 45;
    text(left + 10, top + 18, "start", first.label() + ", " + first.unit());
    line("axis", left + 10, baseline, left + PANEL_WIDTH - 20, baseline);
    text(left + 145, baseline + 34, "middle", first.variant().replaceFirst("=.*", ""));
    int previousX = 0;
    int previousY = 0;
    for (int i = 0; i < points.size(); i++) {
      Comparison point = points.get(i);
      int x = left + 45 + i * (PANEL_WIDTH - 100) / (points.size() - 1);
      int y = baseline - (int) (point.ours() / max * (PANEL_HEIGHT - 95));
      if (i > 0) {
        line("curve", previousX, previousY, x, y);
      }
      text(x, y - 8, "middle", format(point.ours()));
      text(x, baseline + 16, "middle", point.variant().split("[= ]", -1)[1]);
      previousX = x;
      previousY = y;
    }
  }

  /**
   * One diagram with one or two lines, whose axes begin at zero.
   *
   * @param series the points of each line, by its name
   */
  public record LinePanel(
      String title, String xLabel, List<Map.Entry<String, NavigableMap<Double, Double>>> series) {}

  /** Draws two diagrams side by side. */
  public static String lines(LinePanel left, LinePanel right) {
    Charts chart = new Charts();
    chart.panel(left, 50);
    chart.panel(right, 50 + WIDTH / 2);
    return chart.toSvg(PLOT_BOTTOM + 46);
  }

  private void panel(LinePanel panel, int left) {
    double maxX = panel.series().get(0).getValue().lastKey();
    double peak =
        panel.series().stream()
            .mapToDouble(line -> Collections.max(line.getValue().values()))
            .max()
            .orElseThrow();
    double maxY = Math.ceil(peak / 20) * 20;
    text(left - 40, 18, "start", panel.title());
    text(left + PLOT_WIDTH / 2, PLOT_BOTTOM + 38, "middle", panel.xLabel());
    for (int tick = 0; tick <= 4; tick++) {
      int y = PLOT_BOTTOM - PLOT_HEIGHT * tick / 4;
      line("grid", left, y, left + PLOT_WIDTH, y);
      text(left - 6, y + 4, "end", format(maxY * tick / 4));
      text(left + PLOT_WIDTH * tick / 4, PLOT_BOTTOM + 18, "middle", format(maxX * tick / 4));
    }
    for (int i = 0; i < panel.series().size(); i++) {
      line("series" + i, left + 130 * i, 38, left + 130 * i + 24, 38);
      text(left + 130 * i + 30, 42, "start", panel.series().get(i).getKey());
      StringJoiner points = new StringJoiner(" ");
      panel
          .series()
          .get(i)
          .getValue()
          .forEach((x, y) ->
              points.add(
                  Math.round(left + PLOT_WIDTH * x / maxX)
                      + ","
                      + Math.round(PLOT_BOTTOM - PLOT_HEIGHT * y / maxY)));
      body.append("<polyline class=\"series%s\" points=\"%s\"/>\n".formatted(i, points));
    }
  }

  private void text(int x, int y, String anchor, String text) {
    body.append(
        "<text x=\"%s\" y=\"%s\" text-anchor=\"%s\">%s</text>\n"
            .formatted(x, y, anchor, escape(text)));
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  private void line(String kind, int x1, int y1, int x2, int y2) {
    body.append(
        "<line class=\"%s\" x1=\"%s\" y1=\"%s\" x2=\"%s\" y2=\"%s\"/>\n"
            .formatted(kind, x1, y1, x2, y2));
  }

  private String toSvg(int height) {
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %s %s\" width=\"%1$s\">\n"
            .formatted(WIDTH, height)
        + STYLE
        + body
        + "</svg>\n";
  }
}
