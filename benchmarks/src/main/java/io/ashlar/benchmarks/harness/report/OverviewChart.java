package io.ashlar.benchmarks.harness.report;

import io.ashlar.testkit.svg.Svg;
import java.util.List;

/** Draws published comparisons on one logarithmic axis, each as a point with its interval. */
final class OverviewChart {
  private static final int WIDTH = 860;
  private static final int PEERS = 290;
  private static final int AXIS_START = 450;
  private static final int AXIS_WIDTH = 340;
  private static final int ROW = 22;

  private OverviewChart() {}

  static String render(List<PublishedRow> rows) {
    LogAxis axis = LogAxis.of(rows.stream().map(PublishedRow::row).toList());
    String title = "How many times better Ashlar is than another library; left of 1, it is worse";
    Svg svg = new Svg().text("heading", 8, ROW, title);
    int y = 3 * ROW / 2;
    for (PublishedRow published : rows.stream().filter(any -> any.row().ratio() != null).toList()) {
      Row row = published.row();
      String color = published.ratio() < 1 ? "c1" : "c2";
      Svg track = axis.grid(ROW).circle(color, axis.at(published.ratio()), ROW / 2, 5);
      if (row.low() != null && row.high() != null) {
        track.line("wide " + color, axis.at(row.low()), ROW / 2, axis.at(row.high()), ROW / 2);
      }
      place(svg, track, y);
      svg.text("small c11", 8, y + 15, published.caseId() + ", " + row.metric());
      svg.text("small", PEERS, y + 15, row.peerName() + ", JDK " + published.jdk());
      svg.text("end", WIDTH - 8, y + 15, Figures.ratio(row.ratio()));
      y += ROW;
    }
    place(svg, axis.labels(), y);
    return svg.document(title, WIDTH, y + ROW);
  }

  /** Adds elements whose positions are percentages of the axis. */
  private static void place(Svg svg, Svg track, int y) {
    svg.group(
        "svg",
        "",
        track,
        "x",
        AXIS_START,
        "y",
        y,
        "width",
        AXIS_WIDTH,
        "height",
        ROW,
        "overflow",
        "visible");
  }
}
